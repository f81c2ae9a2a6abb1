import { threeBrokers } from "@chronik/core/sim";
import { expect, test } from "vitest";
import { Replay } from "../replay.ts";

test("lists every record of a client, or reports that the history has dropped some", () => {
  const run = threeBrokers(7);
  const replay = new Replay(run, null);
  const runUntil = (us: number): void => {
    while (replay.runChunk(run.actions, us).kind !== "reached");
  };
  const start = (client: number, recordsPerSecond: number): void => {
    const load = { recordsPerSecond, keyCount: 0, valueBytes: 10 };
    replay.act({
      kind: "startProducer",
      client,
      topic: "orders",
      acks: 1,
      idempotent: false,
      ...load,
    });
  };
  const count = (client: number) => replay.query({ kind: "records", client }).length;
  runUntil(5_000_000);
  start(2, 10_000);
  runUntil(6_500_000);
  expect(count(2)).toBeGreaterThan(10_000);
  expect(count(2)).toBe(replay.view().clients[0]!.acknowledgedCount);
  start(3, 10);
  runUntil(7_500_000);
  expect(replay.query({ kind: "records", client: 2 })).toBe("forgotten");
  expect(replay.query({ kind: "records", client: 3 })).toContainEqual(
    expect.objectContaining({ value: "c3-1" }),
  );
});
