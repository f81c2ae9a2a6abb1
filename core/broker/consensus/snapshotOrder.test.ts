import { expect, test } from "vitest";
import { index, term } from "../../base/ids.ts";
import { confStateOf, MemoryStorage } from "../../raft/index.ts";
import { Snapshots } from "./snapshots.ts";

test("the leader's snapshot is saved right after the local one, without waiting for a tick", () => {
  const [confState, data] = [confStateOf([]), Uint8Array.of(1)];
  const saved: number[] = [];
  const snapshots = new Snapshots({
    store: {
      save: (_: unknown, make: () => { index: number }) => saved.push(make().index) > 0,
      markerWritten() {},
    },
    storage: Object.assign(new MemoryStorage(confState), { writeMarker() {}, keepSnapshot() {} }),
    state: { appliedIndex: 3, appliedTerm: 1, encode: () => data },
  } as never);
  snapshots.take();
  snapshots.install({ metadata: { confState, index: index(9), term: term(2) }, data });
  expect(saved).toEqual([3]);
  snapshots.saved();
  expect(saved).toEqual([3, 9]);
});
