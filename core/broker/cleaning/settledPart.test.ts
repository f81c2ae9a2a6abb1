import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { flushedLog } from "./testing/flushedLog.ts";
import { SettledPart } from "./settledPart.ts";

/** A durable WAL that consists of these records. */
function walOf(firstSequence: number, lastSequence: number) {
  const segments = [{ segment: 1, file: "wal", firstSequence, sizeBytes: 1 }];
  return { segments, lastSequence, durableSequence: lastSequence };
}

test("a truncation unsettles the log until the WAL has released its record", () => {
  const log = flushedLog(4);
  const settled = new SettledPart(log);
  for (const wal of [walOf(1, 10), walOf(11, 20), walOf(11, 20)]) settled.advance(wal);
  expect(settled.endOffset).toBe(4);

  log.truncate(offset(2), true);
  log.flushed.noteCut(21);
  expect(settled.endOffset).toBe(0);
  for (let count = 0; count < 3; count++) settled.advance(walOf(11, 30));
  expect(settled.endOffset).toBe(0);
  for (let count = 0; count < 2; count++) settled.advance(walOf(31, 40));
  expect(settled.endOffset).toBe(2);
});
