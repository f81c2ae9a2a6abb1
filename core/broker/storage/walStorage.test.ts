import { describe, expect, test } from "vitest";
import { index, nodeId, term } from "../../base/ids.ts";
import { confStateOf, MemoryStorage, NO_LIMIT_BYTES } from "../../raft/index.ts";
import type { Entry, Ready, Snapshot, SnapshotMetadata } from "../../raft/index.ts";
import { freshWal, recoverWal, WalWriter } from "../../wal/index.ts";
import type { WalRecord } from "../../wal/index.ts";
import { openWal, settle as settleOn } from "../../wal/testing/openWal.ts";
import { PlainDisk } from "../../wal/testing/plainDisk.ts";
import { WalStorage } from "./walStorage.ts";

const INITIAL = confStateOf([1, 2, 3].map(nodeId));
const NODE = nodeId(1);

interface Fixture {
  readonly wal: WalWriter;
  readonly storage: WalStorage;
  /** Completes all pending disk operations. */
  readonly settle: () => void;
}

function fixture(
  recovered = new MemoryStorage(INITIAL),
  unmarked: SnapshotMetadata | null = null,
): Fixture {
  let lastId = 0;
  const wal: WalWriter = new WalWriter(freshWal({ node: NODE }), {
    segmentBytesMax: 200,
    nextOperationId: () => ++lastId,
    carryOver: () => carriedBy(storage),
  });
  const storage = new WalStorage(0, recovered, unmarked, wal);
  const settle = (): void => {
    wal.requestSync();
    for (let next = wal.nextOperation(); next !== null; next = wal.nextOperation()) {
      wal.complete({ id: next.id, error: null, bytes: null });
    }
  };
  return { wal, storage, settle };
}

function entry(at: number, ofTerm = 1): Entry {
  return { index: index(at), term: term(ofTerm), type: "EntryNormal", data: Uint8Array.of(at) };
}

function entries(from: number, to: number, ofTerm = 1): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, at) => entry(from + at, ofTerm));
}

function snapshot(at: number, ofTerm = 1): Snapshot {
  const metadata = { index: index(at), term: term(ofTerm), confState: INITIAL };
  return { metadata, data: Uint8Array.of(at) };
}

function ready(parts: Partial<Ready>): Ready {
  const nothing = { snapshot: null, entries: [], hardState: null, mustSync: true };
  return { ...nothing, ...parts } as Ready;
}

function hardState(ofTerm: number, vote: number, commit: number) {
  return { term: term(ofTerm), vote: nodeId(vote), commit: index(commit) };
}

/** Entries 1 to 10 and a hard state, all durable. */
function withTen(): Fixture {
  const subject = fixture();
  const ten = entries(1, 10);
  subject.storage.write(ready({ entries: ten, hardState: hardState(1, 2, 0) }));
  subject.settle();
  subject.storage.writeCompleted();
  subject.storage.stored(ten, null);
  return subject;
}

function carriedBy(storage: WalStorage): WalRecord[] {
  const records: WalRecord[] = [];
  storage.carryOver(records);
  return records;
}

function carriedOver({ storage }: Fixture): unknown[] {
  return carriedBy(storage).map((record) => {
    if (record.kind === "snapshot") return [record.index, record.term, record.installed];
    if (record.kind === "hardState") return [record.term, record.vote, record.commit];
    return record.kind;
  });
}

describe("reading from the storage", () => {
  test("returns only durable state", () => {
    const { storage, settle } = withTen();
    const more = entries(9, 12, 2);
    storage.write(ready({ entries: more, hardState: hardState(2, 0, 5) }));
    expect([storage.lastIndex(), storage.term(index(10))]).toEqual([10, 1]);
    storage.writeCompleted();
    expect(storage.initialState().hardState).toEqual(hardState(1, 2, 0));
    settle();
    storage.writeCompleted();
    expect(storage.initialState().hardState).toEqual(hardState(2, 0, 5));
    storage.stored(more, null);
    expect([storage.firstIndex(), storage.lastIndex(), storage.term(index(10))]).toEqual([
      1, 12, 2,
    ]);
    expect(storage.entries(index(8), index(10), NO_LIMIT_BYTES)).toEqual([entry(8), entry(9, 2)]);
  });

  test("returns the same object until the state changes", () => {
    const { storage } = withTen();
    expect(storage.snapshot()).toBe(storage.snapshot());
    expect(storage.initialState().hardState).toBe(storage.initialState().hardState);
  });

  test("returns the entries that follow an installed snapshot", () => {
    const subject = withTen();
    const installed = snapshot(20, 3);
    subject.storage.write(
      ready({ snapshot: installed, entries: [entry(21, 3)], hardState: hardState(3, 0, 20) }),
    );
    expect(subject.storage.lastIndex()).toBe(10);
    subject.settle();
    subject.storage.writeCompleted();
    subject.storage.stored([entry(21, 3)], installed);
    expect([subject.storage.firstIndex(), subject.storage.lastIndex()]).toEqual([21, 21]);
    expect(subject.storage.snapshot()).toBe(installed);
  });
});

describe("a locally taken snapshot", () => {
  test("keeps the trailing entries in memory", () => {
    const { storage } = withTen();
    storage.keepSnapshot(snapshot(8), 3);
    expect([storage.firstIndex(), storage.lastIndex()]).toEqual([6, 10]);
    expect(storage.snapshot().metadata).toMatchObject({ index: 8, term: 1 });
    storage.keepSnapshot(snapshot(9), 100);
    expect(storage.firstIndex()).toBe(6);
    storage.keepSnapshot(snapshot(10), 0);
    expect(storage.firstIndex()).toBe(11);
  });

  test("keeps fewer trailing entries if they are large", () => {
    const { storage } = withTen();
    const data = new Uint8Array(2_000_000);
    storage.stored(
      [11, 12, 13].map((at) => ({ ...entry(at, 1), data })),
      null,
    );
    storage.keepSnapshot(snapshot(13), 100);
    expect(storage.firstIndex()).toBe(12);
  });

  test("is ignored if a newer snapshot from the leader was installed", () => {
    const { storage } = withTen();
    storage.stored([], snapshot(20, 3));
    storage.keepSnapshot(snapshot(8), 0);
    expect([storage.firstIndex(), storage.snapshot().metadata.index]).toEqual([21, 20]);
  });
});

describe("the oldest WAL record that a group needs", () => {
  test("is the one for the first entry after the snapshot", () => {
    const { wal, storage } = withTen();
    expect(storage.neededSequence).toBe(wal.index.sequenceOf(0, index(1)));
    const again = wal.lastSequence + 1;
    storage.write(ready({ entries: entries(6, 7, 2) }));
    storage.keepSnapshot(snapshot(5), 0);
    expect(storage.neededSequence).toBeGreaterThanOrEqual(again);
    expect(storage.neededSequence).toBe(wal.index.sequenceOf(0, index(6)));
  });

  test("is the one for the first entry after a leader's snapshot that is still being written", () => {
    const { storage, wal } = withTen();
    storage.write(ready({ snapshot: snapshot(20, 3), entries: entries(21, 30, 3) }));
    expect(storage.neededSequence).toBe(wal.index.sequenceOf(0, index(21)));
  });

  test("is the next record to be written if there are no entries", () => {
    const { wal, storage } = withTen();
    storage.keepSnapshot(snapshot(10), 5);
    expect(storage.neededSequence).toBe(wal.lastSequence + 1);
  });
});

describe("a new WAL segment carries over", () => {
  test("nothing if nothing was written", () => {
    expect(carriedOver(fixture())).toEqual([]);
  });

  test("the last snapshot marker, recorded as locally taken, and the last hard state", () => {
    const subject = withTen();
    expect(carriedOver(subject)).toEqual([[1, 2, 0]]);
    subject.storage.writeMarker(snapshot(8).metadata, false);
    subject.storage.write(ready({ hardState: hardState(2, 3, 9), mustSync: false }));
    expect(carriedOver(subject)).toEqual([
      [8, 1, false],
      [2, 3, 9],
    ]);
    subject.storage.write(ready({ snapshot: snapshot(20, 3) }));
    expect(carriedOver(subject)[0]).toEqual([20, 3, false]);
  });

  test("the recovered state, but not a snapshot without a marker", () => {
    const memory = new MemoryStorage(INITIAL);
    memory.applySnapshot(snapshot(8));
    memory.setHardState(hardState(4, 1, 8));
    const both = [
      [8, 1, false],
      [4, 1, 8],
    ];
    expect(carriedOver(fixture(memory))).toEqual(both);
    const { metadata } = snapshot(8);
    const unmarked = fixture(memory, metadata);
    expect(carriedOver(unmarked)).toEqual([[4, 1, 8]]);
    unmarked.storage.writeMarker(metadata, true);
    expect(carriedOver(unmarked)).toEqual(both);
  });
});

describe("a snapshot for another node", () => {
  const to = nodeId(3);

  test("is the latest one if that is recent enough", () => {
    const { storage } = withTen();
    storage.keepSnapshot(snapshot(8), 0);
    expect(storage.snapshot(index(8), to)).toBe(storage.snapshot());
    expect(storage.wantsSnapshot).toBe(false);
    expect(storage.snapshot(index(9), to)).toBe("snapshotTemporarilyUnavailable");
    expect(storage.wantsSnapshot).toBe(true);
    storage.keepSnapshot(snapshot(9), 0);
    expect(storage.wantsSnapshot).toBe(false);
    expect(storage.snapshot(index(9), to)).toBe(storage.snapshot());
  });

  test("is not older than the last membership change", () => {
    const { storage } = withTen();
    storage.keepSnapshot(snapshot(8), 0);
    storage.membershipChanged(index(8));
    expect(storage.snapshot(index(0), to)).toBe(storage.snapshot());
    storage.membershipChanged(index(9));
    expect(storage.snapshot(index(0), to)).toBe("snapshotTemporarilyUnavailable");
    expect(storage.wantsSnapshot).toBe(true);
    storage.keepSnapshot(snapshot(9), 0);
    expect(storage.snapshot(index(0), to)).toBe(storage.snapshot());
  });
});

test("a write is synced only if its Ready requires a sync", () => {
  const { wal, storage, settle } = withTen();
  settle();
  const durable = wal.durableSequence;
  storage.write(ready({ hardState: hardState(1, 2, 9), mustSync: false }));
  const operation = wal.nextOperation();
  expect(operation).toMatchObject({ kind: "append", sync: false });
  wal.complete({ id: operation!.id, error: null, bytes: null });
  expect(wal.durableSequence).toBe(durable);
});

test("a bootstrap writes the commit of the initial members to the WAL, after their entries", () => {
  const disk = new PlainDisk();
  const { writer: wal } = openWal(disk);
  const storage = new WalStorage(7, new MemoryStorage(confStateOf([])), null, wal);
  storage.bootstrap(INITIAL.voters);
  settleOn(wal, disk);
  const records: WalRecord[] = [];
  recoverWal(disk.durableImage(), { node: NODE }, ({ record }) => records.push(record));
  expect(records).toMatchObject([
    { kind: "logStart" },
    ...[1, 2, 3].map((at) => ({ kind: "entry", index: at })),
    { kind: "hardState", group: 7, ...hardState(1, 0, 3) },
  ]);
  expect(storage.isPartlyBootstrapped).toBe(false);
});
