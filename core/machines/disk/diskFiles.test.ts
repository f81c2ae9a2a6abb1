import { afterEach, expect, test, vi } from "vitest";
import { createWorld } from "../../sim/clients.ts";
import { threeBrokers } from "../../sim/index.ts";
import { FAST_TEST_OPTIONS } from "../options/presets.ts";
import { DiskFiles } from "./diskFiles.ts";
import { SharedBytes } from "./sharedBytes.ts";

afterEach(() => vi.restoreAllMocks());

test("a restart does not copy the records that its disk has indexed", () => {
  const run = threeBrokers(7);
  const options = { ...run.options, ...FAST_TEST_OPTIONS, segmentBytes: 262_144 };
  const world = createWorld({ ...run, options }, { checkers: false });
  world.runUntil(2_000_000);
  const producer = { client: 2, topic: "orders", acks: -1, idempotent: false } as const;
  const load = { recordsPerSecond: 60, keyCount: 0, valueBytes: 100_000 };
  world.act({ kind: "startProducer", ...producer, ...load });
  world.runUntil(3_000_000);
  world.act({ kind: "stopClient", client: 2, crash: true });
  world.runUntil(5_000_000);
  world.act({ kind: "killProcess", node: 1 });
  const { files } = world.disk(world.processes[0]!.node);
  const usedBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  expect(usedBytes).toBeGreaterThan(5_000_000);
  const set = vi.spyOn(Uint8Array.prototype, "set");
  expect(world.act({ kind: "restart", node: 1 })).toEqual({ ok: true });
  const copiedBytes = set.mock.calls.reduce((sum, [bytes]) => sum + bytes.length, 0);
  expect(copiedBytes).toBeLessThan(usedBytes / 4);
  expect(world.processes[0]!.state).toBe("running");
});

test("an image keeps its contents while the disk changes", () => {
  const files = new DiskFiles(new SharedBytes());
  const [one, other] = [files.create("one"), files.create("other")];
  const ones = new Uint8Array(20_000).fill(1);
  files.append(one, ones);
  files.append(other, ones.subarray(0, 100));
  const image = files.image();
  // This completes a block that the first file already has, so the disk reuses its memory.
  files.append(other, ones.subarray(100, 16_384));
  files.append(other, new Uint8Array(100).fill(2));
  files.cut(one, 5);
  files.remove("other");
  expect(new Map(image)).toEqual(
    new Map<string, Uint8Array>([
      ["one", ones],
      ["other", ones.slice(0, 100)],
    ]),
  );
});
