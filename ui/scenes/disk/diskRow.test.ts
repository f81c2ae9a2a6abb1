import type {
  DiskFaults,
  NodeView,
  SentRecordView,
  WritePathView,
  WrittenItemView,
} from "@chronik/core/view";
import { describe, expect, test } from "vitest";
import { acknowledgedTokens, diskRow, rowText, sharedCaption } from "./diskRow.ts";
import type { NodeFacts } from "./diskRow.ts";

/** A node with a durable record a, and a record b in this state. */
function facts(
  state: WrittenItemView["state"],
  crash: WritePathView["crash"] = null,
  name = "n3",
): NodeFacts {
  const item = { term: 0, file: "", byte: 0 };
  const items: WrittenItemView[] = [
    { ...item, at: 0, key: "a", state: "durable", wasUnsynced: false },
    { ...item, at: 1, key: "b", state, wasUnsynced: crash !== null },
  ];
  const node = { name, process: crash === null ? "running" : "crashed" } as NodeView;
  return {
    node,
    path: { log: "orders-0", items, crash, damage: null },
    faults: {} as DiskFaults,
    queued: [],
  };
}

const POWER = { cause: "power", hadLied: false } as const;

describe("a row of the Disk scene", () => {
  test.each([
    [
      facts("cache"),
      "n3. Process memory: b (in memory). Page cache: b (unsynced). Disk: a (offset 0). fsync(): in progress.",
    ],
    [
      facts("durable", { cause: "kill", hadLied: false }),
      "n3. Process memory: b (wiped). Page cache: b (survived). Disk: a (offset 0), b (offset 1). writeback: by the kernel. n3 keeps record b.",
    ],
    [
      facts("lost", POWER),
      "n3. Process memory: b (wiped). Page cache: b (wiped). Disk: a (offset 0). fsync(): interrupted. n3 loses record b.",
    ],
    [
      facts("lied"),
      "n3. Process memory: b (in memory). Page cache: b (unsynced). Disk: a (offset 0). fsync(): lied: “done”. Reported as synced, but not on disk.",
    ],
  ])("describes each place (%#)", (given, text) => {
    expect(rowText(diskRow(given))).toBe(text);
  });

  test("reports the unsynced writes that are not among the log's items", () => {
    const given = facts("durable");
    expect(rowText(diskRow(given))).toContain("Page cache: nothing to sync.");
    const node = { ...given.node, write: {} } as NodeView;
    const text = rowText(diskRow({ ...given, node, unsyncedBytes: 174 }));
    expect(text).toContain("Page cache: 174 bytes of other writes.");
    expect(text).toContain("fsync(): other writes.");
  });

  test("keeps a record's id when it moves from the page cache to the disk", () => {
    expect(diskRow(facts("durable")).disk[1]!.id).toBe(diskRow(facts("cache")).cache[0]!.id);
  });

  test("stops hatching a cached record once it is on the disk", () => {
    expect(diskRow(facts("cache")).cache[0]!.look).toBe("unsynced");
    expect(diskRow(facts("durable", { cause: "kill", hadLied: false })).cache[0]!.look).toBe(
      "pale",
    );
  });

  test("points out a record that has replaced a damaged one", () => {
    const { disk } = diskRow(facts("durable"), facts("damaged").path);
    expect(disk.map(({ note }) => note)).toEqual(["offset 0", "refetched"]);
  });

  test("shares a caption only with rows that had the same fate", () => {
    const lost = ["n1", "n2"].map((name) => diskRow(facts("lost", POWER, name)));
    expect(sharedCaption(lost)).toMatchObject({
      wipe: "power",
      verdict: { text: "Every replica loses record b" },
    });
    expect(sharedCaption([...lost, diskRow(facts("durable"))])).toEqual({
      wipe: null,
      verdict: null,
    });
  });
});

test("an acknowledged record is lost only when every copy is", () => {
  const sent = [
    { id: 1, partition: "t-0", key: "b", offset: 1, state: "acknowledged" } as SentRecordView,
  ];
  const look = (...replicas: NodeFacts[]) => acknowledgedTokens(sent, "t-0", replicas)[0]!.look;
  expect(look(facts("lost", POWER), facts("lied"))).toBe("pale");
  expect(look(facts("lost", POWER), facts("lost", POWER))).toBe("lost");
});
