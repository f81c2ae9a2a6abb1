import { expect, test } from "vitest";
import { pageWith } from "../command/testing.ts";
import { leadersText } from "./leadersText.ts";

const leadersOf = (leader: string | null, ...old: readonly string[]): string =>
  leadersText(
    pageWith({
      nodes: [...old, leader ?? ""].map((name) => ({ name, role: "leader", term: 1 })),
      world: { summary: { leader, term: 2, commit: 0, lastIndex: 0 } },
    }),
  );

test("lists every node that believes it is the leader, and adds the term for a stale leader", () => {
  expect(leadersOf("n3")).toBe("n3");
  expect(leadersOf("n3", "n2")).toBe("n3, n2 of term 1");
  expect(leadersOf(null, "n2")).toBe("n2 of term 1");
  expect(leadersOf(null)).toBe("");
});
