import { expect, test } from "vitest";
import type { Explanation } from "@chronik/core/view";
import { openScenario } from "./sessionPage.ts";
import type { SessionPage } from "./sessionPage.ts";

function ask(page: SessionPage, ref: string, atUs: number): Explanation {
  page.ask({ kind: "explain", question: { ref, atUs } });
  return page.frame.explanation!;
}

/** Kills the leader, and runs until another one is elected. */
function failOver(): { page: SessionPage; killedUs: number; endUs: number } {
  const page = openScenario();
  const killedUs = page.frame.nowUs;
  page.ask({ kind: "act", action: { kind: "kill", node: 2 } });
  page.ask({ kind: "runFor", spanUs: 4_000_000 });
  return { page, killedUs, endUs: page.frame.nowUs };
}

test("an answer is the same wherever the playhead is, and does not move it", () => {
  const { page, killedUs, endUs } = failOver();
  const answer = ask(page, "leader", endUs - 1);
  expect(answer.steps[0]).toMatchObject({ source: "kill", atUs: killedUs });
  page.ask({ kind: "seek", toUs: 1_000_000 });
  const { traceHash } = page.frame;
  expect(ask(page, "leader", endUs - 1)).toEqual(answer);
  expect(page.frame).toMatchObject({ nowUs: 1_000_000, traceHash });
  page.ask({ kind: "seekEnd" });
  expect(page.frame.explanation).toBeUndefined();
});

test("an answer is about the current branch", () => {
  const { page, killedUs, endUs } = failOver();
  page.ask({ kind: "seek", toUs: killedUs - 1_000 });
  page.ask({ kind: "act", action: { kind: "cut", nodes: [2] } });
  expect(ask(page, "leader", endUs).fact).toBe("unknown");
  page.ask({ kind: "runFor", spanUs: 5_000_000 });
  expect(ask(page, "leader", endUs).steps[0]?.source).toBe("cut");
  page.ask({ kind: "switchBranch", name: "A" });
  expect(ask(page, "leader", endUs).steps[0]?.source).toBe("kill");
});
