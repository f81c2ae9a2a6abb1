import { expect, test } from "vitest";
import { index, nodeId, NO_NODE, leaderEpoch, offset, term } from "../../base/index.ts";
import type { DiskWrite, WorldEvent } from "../../sim/index.ts";
import { segmentFileName } from "../../wal/index.ts";
import { EventContext } from "../cluster/eventContext.ts";
import { WriteLabels } from "./writeLabels.ts";

const N1 = nodeId(1);

class ObservedEvents {
  readonly labels = new WriteLabels();
  readonly #context = new EventContext(3);
  #number = 0;

  at(atUs: number, event: WorldEvent["event"]): this {
    this.labels.observe({ id: atUs, atUs, node: N1, event }, this.#context);
    return this;
  }

  label(startedAtUs: number): string {
    return this.ofOperation(startedAtUs, {
      kind: "append",
      id: 1,
      file: segmentFileName(1),
      bytes: new Uint8Array(9),
      sync: true,
    });
  }

  ofOperation(startedAtUs: number, operation: DiskWrite["operation"]): string {
    const number = ++this.#number;
    return this.labels.of({ node: N1, number, startedAtUs, operation } as DiskWrite).label;
  }
}

const ready = (entryCount: number, mustSync = true): WorldEvent["event"] => ({
  kind: "readyTaken",
  number: 1,
  entryCount,
  mustSync,
});
const write: WorldEvent["event"] = { kind: "writeStarted", operation: 1, bytes: 9, sync: true };
const done: WorldEvent["event"] = { kind: "writeCompleted", operation: 1, logBytes: 900 };

test("a write's entries follow the previous write's entries", () => {
  const observed = new ObservedEvents()
    .at(1, ready(1))
    .at(1, write)
    .at(2, ready(1))
    .at(3, ready(2))
    .at(3, done);
  observed.at(4, write);
  expect(observed.label(1)).toBe("entry 1");
  expect(observed.label(4)).toBe("entries 2 to 4");
});

test("indexes are correct after a restart and after a truncation", () => {
  const observed = new ObservedEvents().at(1, {
    kind: "recovered",
    entryCount: 14,
    term: term(3),
    vote: NO_NODE,
    commit: index(13),
    snapshotIndex: index(0),
    segmentCount: 1,
    recordCount: 20,
    cutBytes: 0,
    ignored: [],
  });
  observed.at(2, ready(1)).at(2, write);
  observed.at(3, { kind: "logTruncated", fromIndex: index(12), toIndex: index(15) });
  observed.at(3, ready(1)).at(3, write);
  expect(observed.label(2)).toBe("entry 15");
  expect(observed.label(3)).toBe("entry 12");
});

test("labels a write as records, a vote or a commit index", () => {
  const observed = new ObservedEvents().at(1, ready(0)).at(1, {
    kind: "recordsAppended",
    topicId: "",
    leaderEpoch: leaderEpoch(0),
    topic: "orders",
    partition: 1,
    baseOffset: offset(4),
    lastOffset: offset(6),
    asLeader: true,
  });
  observed.at(1, write).at(2, ready(0, false)).at(2, write);
  expect(observed.label(1)).toBe("term and vote, 3 records of orders-1");
  expect(observed.label(2)).toBe("commit index");
});

test("keeps the durations of recent syncs", () => {
  const observed = new ObservedEvents().at(10, write).at(25, done).at(30, write).at(41, done);
  expect(observed.labels.syncHistoryUs(1)).toEqual([15, 11]);
});

test("labels other disk operations", () => {
  const observed = new ObservedEvents();
  const at = { id: 1, file: segmentFileName(4) };
  const file = "snapshot-0.tmp";
  const bytes = new Uint8Array(9);
  expect(observed.ofOperation(1, { kind: "create", ...at })).toBe("creating segment 4");
  expect(observed.ofOperation(1, { kind: "remove", ...at })).toBe("removing segment 4");
  expect(observed.ofOperation(1, { kind: "truncate", ...at, sizeBytes: 9 })).toBe(
    "removing a torn record",
  );
  expect(observed.ofOperation(1, { kind: "syncDirectory", id: 1 })).toBe("directory entries");
  expect(observed.ofOperation(1, { kind: "append", id: 1, file, bytes, sync: true })).toBe(
    "snapshot",
  );
  expect(observed.ofOperation(1, { kind: "rename", id: 1, file, to: "snapshot-0" })).toBe(
    "snapshot",
  );
});
