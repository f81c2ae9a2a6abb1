import { describe, expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import { threeBrokers } from "../../sim/index.ts";
import type { ActionBody } from "../../sim/index.ts";
import { METADATA_LOG } from "../model/writePath.ts";
import type { WritePathView } from "../model/writePath.ts";
import { Projector } from "../project.ts";

const states = ({ items }: WritePathView): string[] =>
  items.map(({ key, state }) => `${key} ${state}`);

/** A cluster in which n3 has synced the record a. */
function cluster() {
  const projector = new Projector();
  const world = createWorld({ ...threeBrokers(1), actions: [] }, { onEvent: projector.onEvent });
  const view = () => projector.project(world);
  const act = (action: ActionBody, thenUs = 0): void => {
    expect(world.act(action)).toEqual({ ok: true });
    world.runUntil(world.nowUs + thenUs);
  };
  const path = (): WritePathView => view().writePaths["n3"]!;
  const send = (key: string, thenUs = 0): void =>
    act(
      { kind: "produce", node: null, topic: "t", partition: 0, key, value: key, acks: -1 },
      thenUs,
    );
  const writeB = (): void => {
    send("b");
    while (path().items.length < 2) world.stepTimestamp();
  };
  world.runUntil(3_000_000);
  act({ kind: "diskFault", node: 3, fault: "lostCache", on: true });
  act(
    {
      kind: "createTopic",
      topic: "t",
      partitionCount: 1,
      replicationFactor: 3,
      minInsyncReplicas: 2,
    },
    1_000_000,
  );
  send("a", 1_000_000);
  return { act, path, send, writeB, view, projector };
}

describe("a write path", () => {
  test("keeps an unsynced record through a kill", () => {
    const { act, path, writeB } = cluster();
    writeB();
    expect(states(path())).toEqual(["a durable", "b cache"]);
    act({ kind: "killProcess", node: 3 });
    expect(states(path())).toEqual(["a durable", "b durable"]);
    expect(path().items.map(({ wasUnsynced }) => wasUnsynced)).toEqual([false, true]);
    expect(path().crash).toEqual({ cause: "kill", hadLied: false });
  });

  test("lists a record that a power failure destroyed until it is written again", () => {
    const { act, path, writeB } = cluster();
    writeB();
    act({ kind: "kill", node: 3 });
    expect(states(path())).toEqual(["a durable", "b lost"]);
    act({ kind: "restart", node: 3 });
    expect(path()).toMatchObject({ crash: null, items: [{}, { state: "lost" }] });
    act({ kind: "diskFault", node: 3, fault: "lostCache", on: false }, 2_000_000);
    expect(states(path())).toEqual(["a durable", "b durable"]);
  });

  test("tells a lying fsync from a real one", () => {
    const { act, path, send } = cluster();
    act({ kind: "diskFault", node: 3, fault: "lyingSync", on: true });
    send("b", 500_000);
    expect(states(path())).toEqual(["a durable", "b lied"]);
    act({ kind: "kill", node: 3 });
    expect(path()).toMatchObject({ crash: { hadLied: true }, items: [{}, { state: "lost" }] });
  });

  test("follows a torn write through recovery", () => {
    const { act, path, send } = cluster();
    act({ kind: "tear", node: 3 });
    send("b", 500_000);
    const { kind, foundBytes, sizeBytes } = path().damage!;
    expect([kind, ...states(path())]).toEqual(["torn", "a durable", "b damaged"]);
    expect(foundBytes).toBeLessThan(sizeBytes);
    act({ kind: "restart", node: 3 });
    expect(path().damage).toMatchObject({ kind: "truncated", foundBytes });
    act({ kind: "diskFault", node: 3, fault: "lostCache", on: false }, 2_000_000);
    expect(path().damage).toBeNull();
  });

  test("names the record with a flipped bit, and both of its checksums", () => {
    const { act, path, send } = cluster();
    send("b", 500_000);
    const { file, byte } = path().items[0]!;
    act({ kind: "flipBit", node: 3, file, byte, bit: 0 });
    const { kind, checksums, flippedByte, headerBytes } = path().damage!;
    expect([kind, ...states(path())]).toEqual(["corrupt", "a damaged", "b durable"]);
    expect(checksums?.computed).not.toBe(checksums?.stored);
    expect(flippedByte).toBeGreaterThan(headerBytes);
    expect(path().damage?.wasSynced).toBe(true);
  });

  test("is built only for the selected log, and keeps its identity", () => {
    const { act, path, view, projector } = cluster();
    const before = path();
    act({ kind: "diskFault", node: 1, fault: "lostCache", on: true }, 500_000);
    expect(path()).toBe(before);
    projector.lookAt({ disk: null, partition: null, written: METADATA_LOG });
    expect(path().items.at(-1)).toMatchObject({ key: null, at: view().summary.lastIndex });
    projector.lookAt({ disk: null, partition: null });
    expect(view().writePaths).toEqual({});
  });
});
