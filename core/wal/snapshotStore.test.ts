import { describe, expect, test } from "vitest";
import { InvariantError } from "../base/assert.ts";
import { index, nodeId, term } from "../base/ids.ts";
import {
  findSnapshots,
  SNAPSHOT_PIECE_BYTES,
  snapshotFileName,
  temporaryFileName,
} from "./snapshotFile.ts";
import type { SnapshotFile } from "./snapshotFile.ts";
import { SnapshotStore } from "./snapshotStore.ts";
import type { SnapshotProgress } from "./snapshotStore.ts";
import { PlainDisk } from "./testing/plainDisk.ts";
import type { CrashOutcome } from "./testing/plainDisk.ts";

const snapshotAt = (entry: number): SnapshotFile => ({
  group: 0,
  index: index(entry),
  term: term(1),
  members: {
    voters: [nodeId(1)],
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  },
  data: new Uint8Array(1_200).fill(entry),
});

function storeOn(disk: PlainDisk): SnapshotStore {
  let lastId = 0;
  return new SnapshotStore(findSnapshots(disk.image(), 0), () => ++lastId);
}

/** Executes all disk operations, or at most `count`. */
function settle(store: SnapshotStore, disk: PlainDisk, count = 100): SnapshotProgress[] {
  const progress: SnapshotProgress[] = [];
  while (progress.length < count) {
    const operation = store.nextOperation();
    if (operation === null) break;
    disk.start(operation);
    for (const completion of disk.finishAll()) progress.push(store.complete(completion));
  }
  return progress;
}

function diskWith(...entries: number[]): PlainDisk {
  const disk = new PlainDisk();
  const store = storeOn(disk);
  for (const entry of entries) {
    store.save(snapshotAt(entry));
    settle(store, disk);
  }
  return disk;
}

const files = (disk: PlainDisk) => [...disk.image().keys()];
const found = (disk: PlainDisk) => findSnapshots(disk.image(), 0).snapshots;

test.each([
  [SNAPSHOT_PIECE_BYTES, 1],
  [SNAPSHOT_PIECE_BYTES + 1, 2],
])("a snapshot of %i bytes is written in %i pieces", (sizeBytes, pieceCount) => {
  const disk = new PlainDisk();
  const store = storeOn(disk);
  const data = Buffer.alloc(sizeBytes, "snapshot!");
  store.save({ ...snapshotAt(7), data });
  expect(settle(store, disk)).toHaveLength(3 + pieceCount);
  expect(data.equals(found(disk)[0]!.data)).toBe(true);
});

test("a save writes and syncs a temporary file, renames it and syncs the directory", () => {
  const disk = new PlainDisk();
  const store = storeOn(disk);
  expect(store.nextOperation()).toBeNull();
  const snapshot = snapshotAt(7);
  store.save(snapshot);
  expect(store.saving).toBe(snapshot);
  const kinds: string[] = [];
  let last: SnapshotProgress | null = null;
  for (let next = store.nextOperation(); next !== null; next = store.nextOperation()) {
    expect(store.nextOperation(), "one at a time").toBeNull();
    expect([store.owns(next.id), store.owns(next.id + 1)]).toEqual([true, false]);
    kinds.push(next.kind === "append" && next.sync ? "append and sync" : next.kind);
    disk.start(next);
    for (const completion of disk.finishAll()) last = store.complete(completion);
  }
  expect(kinds).toEqual(["create", "append and sync", "rename", "syncDirectory"]);
  expect(last).toEqual({ outcome: "saved", snapshot });
  expect(store.saving).toBeNull();
  expect(found(disk)).toEqual([snapshot]);
});

test("older snapshots are removed only once the new one is durable", () => {
  const disk = diskWith(7);
  const store = storeOn(disk);
  store.save(snapshotAt(9));
  expect(settle(store, disk, 4).at(-1)).toMatchObject({ outcome: "saved" });
  expect(files(disk).sort()).toEqual([7, 9].map((entry) => snapshotFileName(snapshotAt(entry))));
  settle(store, disk);
  expect(files(disk)).toEqual([snapshotFileName(snapshotAt(9))]);
});

test("a store saves several snapshots in sequence", () => {
  const disk = new PlainDisk();
  const store = storeOn(disk);
  for (const entry of [7, 9, 11]) {
    store.save(snapshotAt(entry));
    settle(store, disk);
    expect(files(disk)).toEqual([snapshotFileName(snapshotAt(entry))]);
  }
});

test("a snapshot replaces an existing one with the same index", () => {
  const disk = diskWith(7, 7);
  expect(found(disk)).toEqual([snapshotAt(7)]);
});

test("removes leftover files immediately, and removes invalid snapshots after the next save", () => {
  const disk = diskWith(7);
  const damaged = snapshotFileName(snapshotAt(8));
  const unfinished = temporaryFileName(snapshotAt(9));
  for (const [id, file] of [damaged, unfinished].entries()) {
    disk.start({ kind: "create", id, file });
  }
  disk.finishAll();
  const store = storeOn(disk);
  settle(store, disk);
  expect(files(disk)).toEqual([snapshotFileName(snapshotAt(7)), damaged]);
  store.save(snapshotAt(9));
  settle(store, disk);
  expect(found(disk)).toEqual([snapshotAt(9)]);
  expect(files(disk)).toHaveLength(1);
});

test("rejects a concurrent save", () => {
  const store = storeOn(new PlainDisk());
  store.save(snapshotAt(7));
  expect(() => store.save(snapshotAt(8))).toThrow(InvariantError);
  expect(() => store.complete({ id: 1, error: null, bytes: null })).toThrow(InvariantError);
});

describe("on a full disk", () => {
  test.each([0, 100])("with room for %i bytes the save is aborted and can be retried", (room) => {
    const disk = diskWith(7);
    const store = storeOn(disk);
    disk.roomBytes = [...disk.image().values()].reduce((sum, bytes) => sum + bytes.length, room);
    store.save(snapshotAt(9));
    expect(settle(store, disk).map(({ outcome }) => outcome)).toEqual([
      "completed",
      "full",
      "completed",
    ]);
    expect(store.saving).toBeNull();
    expect(files(disk)).toEqual([snapshotFileName(snapshotAt(7))]);
    disk.roomBytes = Number.POSITIVE_INFINITY;
    store.save(snapshotAt(9));
    settle(store, disk);
    expect(found(disk)).toEqual([snapshotAt(9)]);
  });

  test("nothing is left to remove if the file could not be created", () => {
    const store = storeOn(new PlainDisk());
    store.save(snapshotAt(7));
    const { id } = store.nextOperation()!;
    const error = { kind: "full", message: "no space left" } as const;
    const progress = store.complete({ id, error, bytes: null });
    expect(progress).toEqual({ outcome: "full", reason: "no space left" });
    expect(store.nextOperation()).toBeNull();
  });
});

test("running out of space in a rename or directory sync is fatal", () => {
  const disk = new PlainDisk();
  const store = storeOn(disk);
  store.save(snapshotAt(7));
  settle(store, disk, 2);
  const { id, kind } = store.nextOperation()!;
  expect(kind).toBe("rename");
  const error = { kind: "full", message: "no space left" } as const;
  expect(store.complete({ id, error, bytes: null })).toMatchObject({ outcome: "failed" });
  expect(store.nextOperation()).toBeNull();
});

test("issues no further operations after any other error", () => {
  const store = storeOn(new PlainDisk());
  store.save(snapshotAt(7));
  const { id } = store.nextOperation()!;
  const error = { kind: "failed", message: "input/output error" } as const;
  const progress = store.complete({ id, error, bytes: null });
  expect(progress).toEqual({ outcome: "failed", reason: "input/output error" });
  expect(store.nextOperation()).toBeNull();
});

describe("after a crash at any operation", () => {
  const outcomes: Record<string, CrashOutcome> = {
    "nothing unsynced kept": { keepsSector: () => false, keepsName: () => false },
    "bytes kept, names lost": { keepsSector: () => true, keepsName: () => false },
    "names kept, bytes lost": { keepsSector: () => false, keepsName: () => true },
    "everything kept": { keepsSector: () => true, keepsName: () => true },
    "every other sector kept": {
      keepsSector: (_, sector) => sector % 2 === 0,
      keepsName: (change) => change % 2 === 0,
    },
    "every other name kept": {
      keepsSector: (_, sector) => sector % 2 === 1,
      keepsName: (change) => change % 2 === 1,
    },
  };

  test.each(Object.entries(outcomes))(
    "%s: either the old or the new snapshot is valid",
    (_, outcome) => {
      const isNew: boolean[] = [];
      for (let count = 0; count <= 6; count++) {
        for (const isStarted of [false, true]) {
          const disk = diskWith(7);
          disk.losePower({ keepsSector: () => true, keepsName: () => true });
          const store = storeOn(disk);
          store.save(snapshotAt(9));
          settle(store, disk, count);
          const wasSaved = store.saving === null;
          const next = store.nextOperation();
          if (isStarted && next !== null) disk.start(next);
          disk.losePower(outcome);
          const [latest] = found(disk);
          expect([7, 9]).toContain(latest?.index);
          expect(latest).toEqual(snapshotAt(latest!.index));
          if (wasSaved) expect(latest?.index).toBe(9);
          isNew.push(latest?.index === 9);

          const restarted = storeOn(disk);
          settle(restarted, disk);
          restarted.save(snapshotAt(11));
          settle(restarted, disk);
          expect(files(disk)).toEqual([snapshotFileName(snapshotAt(11))]);
        }
      }
      expect(new Set(isNew).size, "both outcomes occur").toBe(2);
    },
  );
});

test("a forgotten group's snapshot cannot return once syncRemovals is true", () => {
  const disk = diskWith(7);
  const store = storeOn(disk);
  store.forget(0);
  settle(store, disk);
  expect(store.syncRemovals()).toBe(false);
  const operation = store.nextOperation()!;
  expect([operation.kind, store.syncRemovals()]).toEqual(["syncDirectory", false]);
  store.save({ ...snapshotAt(1), group: 2 });
  store.complete(disk.complete(operation));
  expect(store.syncRemovals()).toBe(true);
  expect(store.nextOperation()?.kind).toBe("create");
  expect([...disk.crash().keys()]).toEqual([]);
});
