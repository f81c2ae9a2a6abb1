import { expect, test, vi } from "vitest";
import { index, term } from "../../base/ids.ts";
import { confStateOf, MemoryStorage } from "../../raft/index.ts";
import { snapshotFileName } from "../../wal/snapshotFile.ts";
import { openWal, recovered as readWal, settle } from "../../wal/testing/openWal.ts";
import { PlainDisk } from "../../wal/testing/plainDisk.ts";
import { RaftStore } from "./raftStore.ts";

const last = { index: index(3), term: term(1) };
const snapshot = { group: 7, ...last, members: confStateOf([]), data: Uint8Array.of(1) };

function openStore(groups = new Map()) {
  const disk = new PlainDisk();
  const { writer: wal, recovery } = openWal(disk);
  const recovered = {
    generation: 0,
    groups,
    logs: new Map(),
    leftovers: [],
    walStart: recovery.start,
    snapshots: { snapshots: [snapshot], ignored: [], leftovers: [] },
  };
  const store = new RaftStore({
    recovered,
    wal,
    nextOperationId: () => 1_000,
    neededElsewhere: () => 0,
  });
  return { store, wal, disk };
}

test("a dropped group's snapshot is removed only once the record that drops it is durable", () => {
  const { store, wal, disk } = openStore();
  store.drop(7, null);
  // An earlier write completes.
  store.writeCompleted();
  expect(store.nextOperation()).toBeNull();
  settle(wal, disk);
  store.writeCompleted();
  expect(store.nextOperation()).toMatchObject({ kind: "remove", file: snapshotFileName(snapshot) });
});

test("older records are released as soon as a marker is durable", () => {
  const { store, wal, disk } = openStore();
  const releaseBefore = vi.spyOn(wal, "releaseBefore");
  store.markerWritten(
    store.storageOf(7).writeMarker({ ...last, confState: snapshot.members }, false),
  );
  store.writeCompleted();
  expect(releaseBefore).not.toHaveBeenCalled();
  settle(wal, disk);
  store.writeCompleted();
  expect(releaseBefore).toHaveBeenCalledOnce();
});

test("a recovered snapshot without a marker gets one", () => {
  const unmarked = { ...last, confState: snapshot.members };
  const storage = new MemoryStorage(snapshot.members);
  storage.applySnapshot({ metadata: unmarked, data: snapshot.data });
  const { store, wal, disk } = openStore(new Map([[7, { storage, unmarked }]]));
  store.begin();
  settle(wal, disk);
  expect(readWal(disk.image()).found.at(-1)?.record).toEqual({
    kind: "snapshot",
    group: 7,
    ...last,
    installed: true,
  });
});
