import { expect, test, vi } from "vitest";
import { assert } from "../base/assert.ts";
import { nodeId } from "../base/ids.ts";
import { createWorld } from "../world/world.ts";
import { threeBrokers } from "../run/scenario.ts";
import { Disks } from "./disks.ts";

const N1 = nodeId(1);

test("a broker stopping on a failed assertion is an invariant violation", () => {
  const world = createWorld(threeBrokers(1));
  world.runUntil(4_000_000);
  vi.spyOn(world.processes[0]!.broker!.raft!, "tick").mockImplementation(() =>
    assert(false, "a planted bug"),
  );
  world.runUntil(5_000_000);
  expect(world.violation?.rule).toBe("A broker with a healthy disk never stops");
  expect(world.violation?.text).toMatch(
    /^n1 stopped although its disk is healthy: .*a planted bug/,
  );
});

test("a broker may stop after a failed sync", () => {
  const world = createWorld(threeBrokers(1));
  world.act({ kind: "failSync", node: 1 });
  world.runUntil(4_000_000);
  expect(world.processes[0]!.state).toBe("stopped");
  expect(world.violation).toBeNull();
});

test("a failed sync does not justify another stop after the broker restarts", () => {
  const disks = new Disks();
  disks.harmed(N1, "failed");
  disks.ended(N1);
  expect(disks.stopped(N1, "The disk failed.")).not.toBeNull();
});

test.each(["corrupted", "lost"] as const)(
  "a broker with a %s disk may stop until the disk is replaced",
  (harm) => {
    const disks = new Disks();
    disks.harmed(N1, harm);
    disks.ended(N1);
    disks.started(N1, 0);
    expect(disks.stopped(N1, "Corruption.")).toBeNull();
    disks.started(N1, 1);
    expect(disks.stopped(N1, "Corruption.")).not.toBeNull();
  },
);
