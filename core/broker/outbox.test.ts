import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import type { DiskCompletion, DiskOperation } from "../wal/disk.ts";
import { DiskQueue, Outbox } from "./outbox.ts";
import type { DiskUser } from "./outbox.ts";

/** Syncs the files one at a time, and records the completed ones. */
function syncs(queue: DiskQueue, files: string[], completed: string[]): DiskUser {
  return {
    nextOperation: (): DiskOperation | null => {
      const file = files[completed.length];
      return file === undefined ? null : { kind: "sync", id: queue.nextId(), file };
    },
    complete: ({ error }: DiskCompletion) => {
      completed.push(files[completed.length]!);
      return error === null ? null : error.message;
    },
  };
}

test("a completion is delivered to the component that issued the operation", () => {
  const queue = new DiskQueue({ nowUs: 0 });
  const ofLog: string[] = [];
  const ofSnapshots: string[] = [];
  expect(queue.next(syncs(queue, ["log"], ofLog))?.id).toBe(1);
  expect(queue.next(syncs(queue, ["snapshot"], ofSnapshots))?.id).toBe(2);
  expect(queue.complete({ id: 2, error: null, bytes: null })).toBe(null);
  expect([ofLog, ofSnapshots]).toEqual([[], ["snapshot"]]);
  const error = { kind: "failed", message: "input/output error" } as const;
  expect(queue.complete({ id: 1, error, bytes: null })).toBe("input/output error");
  expect(ofLog).toEqual(["log"]);
});

test("an operation cannot complete twice", () => {
  const queue = new DiskQueue({ nowUs: 0 });
  queue.next(syncs(queue, ["log"], []));
  queue.complete({ id: 1, error: null, bytes: null });
  expect(() => queue.complete({ id: 1, error: null, bytes: null })).toThrow(
    "completion for unknown disk operation 1",
  );
});

test("a disk counts as stalled while none of its in-flight operations completes", () => {
  const clock = { nowUs: 0 };
  const queue = new DiskQueue(clock);
  const log = syncs(queue, ["a", "b"], []);
  clock.nowUs = 10;
  expect(queue.stalledUs).toBe(0);
  queue.next(log);
  queue.next(syncs(queue, ["snapshot"], []));
  clock.nowUs = 15;
  expect(queue.stalledUs).toBe(5);
  queue.complete({ id: 1, error: null, bytes: null });
  expect(queue.stalledUs).toBe(0);
  clock.nowUs = 18;
  expect(queue.stalledUs).toBe(3);
  queue.complete({ id: 2, error: null, bytes: null });
  clock.nowUs = 20;
  expect(queue.stalledUs).toBe(0);
});

test("a response in parts has its frame as an ordinary property, which is joined once", () => {
  const [out, parts] = [new Outbox(false, 0), [Uint8Array.of(1), Uint8Array.of(2, 3)]];
  out.replyInParts(7, parts);
  const [reply] = out.take();
  const copy = { ...reply };
  expect(copy).toEqual({ kind: "reply", connection: 7, frame: Uint8Array.of(1, 2, 3), parts });
  expect(Reflect.get(reply!, "frame")).toBe(Reflect.get(copy, "frame"));
});

test("the records of a response are freed without a full garbage collection", () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as (options?: { type: "minor" }) => void;
  const out = new Outbox(false, 0);
  // A collection finishes freeing the buffers of the previous one.
  for (let count = 0; count < 2; count++) collect();
  const before = process.memoryUsage().arrayBuffers;
  for (let count = 0; count < 20; count++) {
    out.replyInParts(1, [new Uint8Array(10), new Uint8Array(1_000_000)]);
    out.take();
  }
  for (let count = 0; count < 2; count++) collect({ type: "minor" });
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(5_000_000);
});
