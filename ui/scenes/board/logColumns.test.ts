import { createWorld } from "@chronik/core/sim/clients";
import { scriptedRun } from "@chronik/core/sim/actions";
import { Projector } from "@chronik/core/view";
import { expect, test } from "vitest";
import { columnWord, edgeOf, foldedColumns, lastColumns, termAt, wordsOf } from "./logColumns.ts";

/** A node's cells, each as "indexes term word", after a script that starts with a topic. */
function cellsAfter(script: string, node: string, partitionCount = 3): string {
  const start = `cluster seed=1042\nrun until=2s\ncreateTopic orders partitionCount=${partitionCount}`;
  const { run, endsAtUs } = scriptedRun(`${start}\nrun until=5950ms\n${script}`);
  const projector = new Projector();
  projector.setupActions.add(run.actions[0]!);
  const world = createWorld(run, { onEvent: projector.onEvent });
  world.runUntil(endsAtUs);
  const { log, logs } = projector.project(world);
  const [row, rows] = [logs[node]!, Object.values(logs)];
  return foldedColumns(Math.max(...rows.map(({ lastIndex }) => lastIndex)), 4, log, rows)
    .filter(({ from }) => from <= row.lastIndex)
    .map(({ from, to }) => ({ from, to: Math.min(to, row.lastIndex) }))
    .map(({ from, to }) => {
      const word = columnWord(row, { from, to }, log, wordsOf(log));
      return `${from === to ? to : `${from}-${to}`} ${termAt(row, to)} ${word}`;
    })
    .join(", ");
}

test.each([
  ["", "n2", "1-4 1 earlier, 5-7 1 broker, 8 1 topic, 9-11 1 assign"],
  ["kill n1\nrun 5s", "n2", "1-11 1 earlier, 12 1 fence, 13 1 leader, 14-16 1 isr"],
  ["deleteTopic orders\nrun 1s", "n2", "1-11 1 earlier, 12 1 delete"],
  ["kill n2\nrun 6s", "n1", "1-11 1 earlier, 12-14 2 fence+, 15 2 leader, 16-17 2 isr"],
])("after %j, the log of %s folds by command", (script, node, cells) => {
  expect(cellsAfter(script, node)).toBe(cells);
});

test("an isolated leader's own entry keeps its word", () => {
  const script = "cut n2\ncreateTopic users node=n2\nrun 6s";
  expect(cellsAfter(script, "n2")).toMatch(/^1-11 1 earlier, 12 1 topic/);
});

test("a failover that is longer than the window keeps its terms and words", () => {
  expect(cellsAfter("kill n2\nrun 6s", "n1", 60)).toMatch(
    /^1-68 1 earlier, 69-\d+ 2 fence\+, \S+ 2 leader\+, \S+ 2 isr$/,
  );
});

test("a commit index falls inside a folded column, or at the edge of the window", () => {
  expect(edgeOf([{ from: 1, to: 8 }, ...lastColumns(10, 2)], 4)).toBe(0.5);
  expect([47, 82, 84].map((index) => edgeOf(lastColumns(84, 5), index))).toEqual([0, 3, 5]);
});
