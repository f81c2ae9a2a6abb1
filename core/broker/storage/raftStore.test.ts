import { expect, test } from "vitest";
import { index, term } from "../../base/ids.ts";
import { confStateOf } from "../../raft/index.ts";
import { snapshotFileName } from "../../wal/snapshotFile.ts";
import { openWal, settle } from "../../wal/testing/openWal.ts";
import { PlainDisk } from "../../wal/testing/plainDisk.ts";
import { RaftStore } from "./raftStore.ts";

test("a dropped group's snapshot is removed only once the record that drops it is durable", () => {
  const disk = new PlainDisk();
  const { writer: wal, recovery } = openWal(disk);
  const last = { index: index(3), term: term(1) };
  const snapshot = { group: 7, ...last, members: confStateOf([]), data: Uint8Array.of(1) };
  const recovered = {
    generation: 0,
    groups: new Map(),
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
  store.drop(7, null);
  // An earlier write completes.
  store.writeCompleted();
  expect(store.nextOperation()).toBeNull();
  settle(wal, disk);
  store.writeCompleted();
  expect(store.nextOperation()).toMatchObject({ kind: "remove", file: snapshotFileName(snapshot) });
});
