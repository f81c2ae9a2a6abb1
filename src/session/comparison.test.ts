import { threeBrokers } from "@chronik/core/sim";
import { expect, test } from "vitest";
import { openPage } from "./sessionPage.ts";

test("a compared branch runs past its end without growing, and is named by its own action", () => {
  const page = openPage(threeBrokers(7), 1_000_000);
  page.ask({ kind: "runFor", spanUs: 1_200_000 });
  page.ask({ kind: "act", action: { kind: "pause", node: 1 } });
  page.ask({ kind: "act", action: { kind: "kill", node: 2 } });
  page.ask({ kind: "seek", toUs: 2_100_000 });
  page.ask({ kind: "act", action: { kind: "pause", node: 1 } });
  page.ask({ kind: "runFor", spanUs: 1_500_000 });
  page.ask({ kind: "compare", name: "A" });
  expect(page.comparison).toMatchObject({
    changes: { mine: "", other: "You powered off n2." },
    isAtEnd: false,
    other: { nowUs: 3_600_000 },
  });

  page.ask({ kind: "switchBranch", name: "A" });
  expect(page.frame).toMatchObject({ nowUs: 2_200_000, endUs: 2_200_000 });
  page.ask({ kind: "act", action: { kind: "restart", node: 2 } });
  page.ask({ kind: "runFor", spanUs: 1_500_000 });
  page.ask({ kind: "scrub", toUs: 3_550_000 });
  expect(page.world.nodes["n2"]?.process).toBe("running");
});
