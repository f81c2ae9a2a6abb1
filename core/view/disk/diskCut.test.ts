import { expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { createWorld } from "../../world/world.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { diskCut } from "./diskCut.ts";

const NODE = nodeId(1);

function filesOfRun(segmentBytes: number) {
  const run = threeBrokers(7);
  const options = { ...run.options, segmentBytes, snapshotEntries: 5, snapshotTrailingEntries: 0 };
  const world = createWorld({ ...run, options }, { keepRecent: false });
  world.runUntil(8_000_000);
  return world.disk(NODE).files;
}

test.each([
  ["the only segment", 16_384],
  ["the last segment of a compacted log", 1_024],
])("a power loss after any byte of %s loses no earlier record", (_, segmentBytes) => {
  const files = filesOfRun(segmentBytes);
  const last = files.findLast(({ name }) => name.startsWith("wal-"))!;
  const cutAt = (atByte: number) => diskCut(files, NODE, atByte)!;
  const whole = cutAt(last.sizeBytes);
  expect(whole).toMatchObject({ atByte: last.sizeBytes, tornBytes: 0, problem: null });
  expect(cutAt(last.sizeBytes + 1)).toEqual(whole);
  let first = 0;
  while (cutAt(first).problem === "The older segments have since been removed.") first++;
  // The older segments existed until their removal was recorded in the last segment.
  expect(first > 0).toBe(segmentBytes < 16_384);
  let before = cutAt(first);
  for (let atByte = first + 1; atByte <= last.sizeBytes; atByte++) {
    const now = cutAt(atByte);
    expect(now.problem).toBeNull();
    expect(now.lastSequence).toBeGreaterThanOrEqual(before.lastSequence);
    // A record is recovered once its last byte is present; until then it is a torn tail.
    if (now.lastSequence > before.lastSequence) expect(now.tornBytes).toBe(0);
    else expect(now.tornBytes).toBe(before.tornBytes + 1);
    before = now;
  }
  expect(before).toEqual(whole);
});

test("recovery fails if the log is corrupted before the point of the power loss", () => {
  const files = filesOfRun(16_384).map((file) => {
    const bytes = file.bytes.slice();
    bytes[200]! ^= 1;
    return { ...file, bytes };
  });
  expect(diskCut(files, NODE, 1_000)?.problem).toMatch(/does not serve or vote/);
  expect(diskCut([], NODE, 1_000)).toBeNull();
});
