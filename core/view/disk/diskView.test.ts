import { describe, expect, test } from "vitest";
import { index, leaderEpoch, nodeId, offset, term } from "../../base/index.ts";
import { NO_DISK_FAULTS } from "../../machines/disk/diskFaults.ts";
import type { DiskFile } from "../../machines/disk/diskFaults.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import * as wal from "../../wal/index.ts";
import type { WalRecord } from "../../wal/index.ts";
import { segmentBytes } from "../../wal/testing/segments.ts";
import type { Recovered } from "../narration/diskNote.ts";
import { DiskViews } from "./diskView.ts";
import type { ProcessSource } from "../source.ts";
import { DISK_ITEMS_MAX } from "../model/disk.ts";
import type { DiskBytesView, DiskView } from "../model/disk.ts";

const LOG_START: WalRecord = { kind: "logStart", segment: 1, carriedCount: 0 };
const TOPIC = { kind: "createTopic", topic: "orders", partitionCount: 3, replicationFactor: 3 };
const RECORDS: readonly WalRecord[] = [
  LOG_START,
  { kind: "hardState", group: 0, term: term(3), vote: nodeId(2), commit: index(11) },
  entry(
    12,
    new TextEncoder().encode(JSON.stringify({ ...TOPIC, config: { minInsyncReplicas: 2 } })),
  ),
  {
    kind: "produce",
    topic: "orders",
    partition: 1,
    baseOffset: offset(4),
    lastOffset: offset(6),
    recordCount: 3,
    leaderEpoch: leaderEpoch(1),
    batch: new Uint8Array(300).fill(7),
  },
  { kind: "truncateReplica", topic: "orders", partition: 1, toOffset: offset(4) },
  { kind: "snapshot", group: 0, index: index(12), term: term(3), installed: true },
  { ...entry(13), entryType: "EntryConfChangeV2", context: Uint8Array.of(1, 2) },
];

function entry(at: number, data = new Uint8Array(0)): Extract<WalRecord, { kind: "entry" }> {
  const place = { group: 0, term: term(3), index: index(at) };
  return { kind: "entry", ...place, entryType: "EntryNormal", context: null, data };
}

function segment(number: number, firstSequence: number, records: readonly WalRecord[]) {
  return segmentBytes({ segment: number, firstSequence, records });
}

function file(bytes: Uint8Array, changes: Partial<DiskFile> = {}, number = 1): DiskFile {
  const { length } = bytes;
  return {
    name: wal.segmentFileName(number),
    bytes,
    sizeBytes: length,
    durableBytes: length,
    liedBytes: 0,
    isNameDurable: true,
    version: 1,
    ...changes,
  };
}

/** A node whose disk view is rebuilt repeatedly, as on the page. */
class Disk {
  readonly #views = new DiskViews();
  process: Partial<ProcessSource> = { state: "running", broker: null, remains: null };
  recovered: Recovered | null = null;
  nowUs = 0;
  bytes: Readonly<Record<string, DiskBytesView>> = {};

  see(...files: readonly DiskFile[]): DiskView {
    const { nowUs } = this;
    const options = DEFAULT_RUN_OPTIONS;
    const world = { nowUs, options, disk: () => ({ files, faults: NO_DISK_FAULTS }) };
    const process = { node: nodeId(2), incarnation: 2, ...this.process } as ProcessSource;
    const { disk, bytes } = this.#views.view(world, process, this.recovered);
    this.bytes = bytes;
    return disk;
  }
}

const texts = ({ items }: DiskView): string[] => items.map(({ text }) => text);
const kinds = ({ items }: DiskView): string[] => items.map(({ kind }) => kind);

describe("the log on disk", () => {
  const { bytes, positions } = segment(1, 1, RECORDS);

  test("every record is described on one line", () => {
    expect(texts(new Disk().see(file(bytes)))).toEqual([
      "segment 1, first record 1",
      "the log starts at segment 1",
      "term 3, vote n2, commit 11",
      "entry 12 of term 3: topic orders, 3 partitions",
      "orders-1, offsets 4 to 6",
      "orders-1 truncated to offset 4",
      "snapshot up to entry 12, from the leader",
      "entry 13 of term 3: membership change",
    ]);
  });

  test("each entry has its position and the same ref as in the log panel", () => {
    const { items } = new Disk().see(file(bytes));
    expect(items[3]).toMatchObject({
      id: `n2:1:${positions[2]}`,
      ref: "entry:12",
      sequence: 3,
      index: 12,
      term: 3,
      position: positions[2],
      sizeBytes: positions[3]! - positions[2]!,
    });
    expect(items[2]?.ref).toBeNull();
  });

  test("durable, falsely synced and unsynced bytes are counted separately", () => {
    const second = positions[1]!;
    const third = positions[2]!;
    const view = new Disk().see(
      file(bytes, { durableBytes: third, liedBytes: third - second - 3 }),
    );
    expect(view.items.slice(1, 4).map(({ state, durableBytes }) => [state, durableBytes])).toEqual([
      ["durable", second - positions[0]!],
      ["lied", 3],
      ["cache", 0],
    ]);
    expect(view.durableBytes).toBe(second + 3);
    expect(view.sizeBytes).toBe(bytes.length);
  });

  test("a hidden file is reread when later files are removed", () => {
    const entries = (count: number) => Array.from({ length: count }, (_, at) => entry(at + 1));
    const files = [50, 50, 50].map((count, at) => {
      const carried = { kind: "logStart", segment: at + 1, carriedCount: 0 } as const;
      return file(segment(at + 1, 1 + at * 51, [carried, ...entries(count)]).bytes, {}, at + 1);
    });
    const disk = new Disk();
    disk.see(...files);
    for (const shown of [files, files.slice(0, 2), files.slice(0, 1), files]) {
      const seen = disk.see(...shown);
      const { bytes: seenBytes } = disk;
      const fresh = new Disk();
      expect(seen).toEqual(fresh.see(...shown));
      expect(seenBytes).toEqual(fresh.bytes);
      expect(seen.items).toHaveLength(DISK_ITEMS_MAX);
    }
  });

  test("a sync updates only the view of the record that became durable", () => {
    const disk = new Disk();
    const before = disk.see(file(bytes, { durableBytes: positions[3]! }));
    const after = disk.see(file(bytes, { durableBytes: positions[4]! }));
    expect(after.items.map((item, at) => item === before.items[at])).toEqual([
      true,
      true,
      true,
      true,
      false,
      true,
      true,
      true,
    ]);
  });

  test("only the new part of a growing log is read", () => {
    const disk = new Disk();
    const half = disk.see(file(bytes, { sizeBytes: positions[3]!, durableBytes: 0 }));
    const whole = disk.see(file(bytes, { durableBytes: 0 }));
    expect(half.items).toEqual(whole.items.slice(0, 4));
    expect(whole.items[3]).toBe(half.items[3]);
    expect(kinds(whole)).toEqual(kinds(new Disk().see(file(bytes))));
  });

  test("a file is reread from the start after any change other than an append", () => {
    const disk = new Disk();
    disk.see(file(bytes));
    const flipped = bytes.slice();
    flipped[positions[3]! + 50]! ^= 1;
    expect(disk.see(file(flipped, { version: 3 })).unreadable?.sequence).toBe(4);
    const other = segment(1, 1, [LOG_START, entry(1), entry(2)]).bytes;
    expect(texts(disk.see(file(other, { version: 2 })))).toEqual(
      texts(new Disk().see(file(other))),
    );
  });
});

describe("bytes", () => {
  const { bytes } = segment(1, 1, RECORDS);
  const disk = new Disk();
  const view = disk.see(file(bytes));

  test("fields cover an item without gaps and match its bytes", () => {
    let numbers = 0;
    for (const item of view.items) {
      const { fields } = disk.bytes[item.id]!;
      let end = 0;
      for (const { name, position, sizeBytes, value, role } of fields) {
        expect(position, `${item.text}: ${name}`).toBe(end);
        end += sizeBytes;
        const number = Number(role === "checksum" ? `0x${value}` : value);
        if (Number.isNaN(number) || sizeBytes > 8) continue;
        numbers++;
        const said = littleEndian(bytes, item.position + position, sizeBytes);
        expect(role === "checksum" ? said >>> 0 : said, `${item.text}: ${name}`).toBe(number);
      }
      expect(end, item.text).toBe(item.sizeBytes);
    }
    expect(numbers).toBeGreaterThan(40);
  });

  test("the hex dump is limited to the first 256 bytes", () => {
    for (const item of view.items) {
      const { hex, hiddenBytes } = disk.bytes[item.id]!;
      const own = bytes.subarray(item.position, item.position + item.sizeBytes);
      expect(hex).toBe(Buffer.from(own.subarray(0, 256)).toString("hex"));
      expect(hiddenBytes).toBe(Math.max(0, item.sizeBytes - 256));
    }
    expect(view.items.some(({ sizeBytes }) => sizeBytes > 256)).toBe(true);
  });
});

function littleEndian(bytes: Uint8Array, at: number, sizeBytes: number): number {
  let value = 0n;
  for (let i = sizeBytes - 1; i >= 0; i--) value = value * 256n + BigInt(bytes[at + i]!);
  return Number(BigInt.asIntN(8 * sizeBytes, value));
}

describe("segments", () => {
  test("only the last items across all segments are shown, and earlier ones are counted", () => {
    const first = Array.from({ length: 30 }, (_, at) => (at === 0 ? LOG_START : entry(at)));
    const second = Array.from({ length: 30 }, (_, at) => (at === 0 ? LOG_START : entry(29 + at)));
    const view = new Disk().see(
      file(segment(4, 91, second).bytes, {}, 4),
      file(segment(3, 61, first).bytes, {}, 3),
    );
    expect(view.segments.map((one) => [one.segment, one.recordCount])).toEqual([
      [3, 30],
      [4, 30],
    ]);
    expect(view.removedSegmentCount).toBe(2);
    expect(view.items).toHaveLength(40);
    expect(view.items.at(-1)).toMatchObject({ sequence: 120, segment: 4 });
    // 39 of the 60 records are listed (30 + 9); the 40th item is the header of segment 4.
    expect(view.earlierCount).toBe(21);
  });

  test.each([
    ["orders-0.20076446.00000000000000000000.log", { text: "orders-0", partition: "orders-0" }],
    ["a.b-c-12.g7s1.0a1b2c3d.00000000000000000042.first.log", { partition: "a.b-c-12" }],
    ["snapshot-0000000000-00000000000000000120.snap", { text: "snapshot up to 120" }],
    [
      "snapshot-0000000000-00000000000000000120.snap.tmp",
      { text: "unfinished snapshot up to 120" },
    ],
  ])("the file %s is described by its contents", (name, described) => {
    const view = new Disk().see(file(new Uint8Array(9), { name }));
    expect(view.otherFiles).toMatchObject([{ file: name, ...described }]);
  });

  test("other files are listed with a description", () => {
    const { bytes } = segment(1, 1, RECORDS);
    const view = new Disk().see(file(bytes), file(new Uint8Array(9), { name: "lost.tmp" }));
    expect(view.otherFiles).toMatchObject([{ file: "lost.tmp", text: "lost.tmp", sizeBytes: 9 }]);
    expect(new Disk().see().note.text).toBe("n2's disk is empty.");
  });
});

describe("unreadable bytes", () => {
  const { bytes, positions } = segment(1, 1, RECORDS);
  const last = positions.at(-1)!;

  test("a record truncated at any byte is a torn tail, and earlier records stay readable", () => {
    for (let size = last + 1; size < bytes.length; size++) {
      const view = new Disk().see(file(bytes.slice(0, size)));
      expect(kinds(view).slice(-2)).toEqual(["snapshot", "torn"]);
      expect(view.unreadable).toMatchObject({
        position: last,
        sizeBytes: size - last,
        sequence: 7,
      });
    }
  });

  test("a flipped bit mid-log is corruption, and later records stay readable", () => {
    const place = { from: positions[2]!, to: positions[3]! };
    for (let at = place.from; at < place.to; at++) {
      const flipped = bytes.slice();
      flipped[at]! ^= 1;
      const view = new Disk().see(file(flipped));
      expect(kinds(view)).toEqual(kinds(new Disk().see(file(bytes))).with(3, "damaged"));
      expect(view.unreadable).toMatchObject({ position: place.from, sequence: 3, kind: "damaged" });
      expect(view.items[4]?.sequence).toBe(4);
    }
  });

  test("a torn record in a non-final segment is corruption", () => {
    const cut = file(bytes.slice(0, last + 9));
    const next = file(segment(2, 8, [LOG_START]).bytes, {}, 2);
    expect(new Disk().see(cut).unreadable?.kind).toBe("torn");
    const disk = new Disk();
    expect(disk.see(cut).unreadable?.kind).toBe("torn");
    expect(disk.see(cut, next).unreadable?.kind).toBe("damaged");
  });

  test("corruption far from the end of the log is reported", () => {
    const many = Array.from({ length: 90 }, (_, at) => (at === 0 ? LOG_START : entry(at)));
    const long = segment(1, 1, many);
    long.bytes[long.positions[5]! + 40]! ^= 1;
    const view = new Disk().see(file(long.bytes));
    expect(view.items.every(({ kind }) => kind === "entry")).toBe(true);
    expect(view.unreadable?.sequence).toBe(6);
  });
});

describe("the disk's status note", () => {
  const { bytes, positions } = segment(1, 1, RECORDS);
  const torn = file(bytes.slice(0, positions.at(-1)! + 9));
  const flipped = bytes.slice();
  flipped[positions[2]! + 40]! ^= 1;

  test("reports how much a power loss would discard", () => {
    expect(new Disk().see(file(bytes)).note).toEqual({
      text: "All of n2's writes are synced.",
      tone: "plain",
    });
    expect(new Disk().see(file(bytes, { durableBytes: bytes.length - 9 })).note.text).toBe(
      "9 bytes not yet synced: a power loss would discard them.",
    );
    expect(new Disk().see(file(bytes, { liedBytes: 9 })).note).toEqual({
      text: "The disk lied: 9 bytes reported as synced are not durable.",
      tone: "bad",
    });
  });

  test("reports a torn tail, and then the restart that truncated it", () => {
    const disk = new Disk();
    disk.process = { state: "crashed" };
    const where = `(segment 1, byte ${positions.at(-1)})`;
    expect(disk.see(torn).note).toEqual({
      text: `A torn tail of 9 bytes ${where}: its header is incomplete. Recovery truncates a torn tail.`,
      tone: "warn",
    });
    disk.process = { state: "running" };
    disk.recovered = { atUs: 12_345_000, recordCount: 6, cutBytes: 9 };
    disk.nowUs = 13_000_000;
    expect(disk.see(torn).note.text).toBe(
      `Recovery found a torn tail of 9 bytes ${where}, which is truncated before the next write.`,
    );
    expect(disk.see(file(bytes)).note.text).toBe(
      "Recovery at 12.345 s truncated a torn tail of 9 bytes.",
    );
    disk.nowUs = 60_000_000;
    expect(disk.see(file(bytes)).note.text).toBe("All of n2's writes are synced.");
  });

  test("reports corruption both before and after the node detects it", () => {
    const disk = new Disk();
    expect(disk.see(file(flipped)).note.text).toBe(
      `Record 3 (segment 1, byte ${positions[2]}): its payload checksum does not match. ` +
        "n2 has not noticed. A node verifies its log when it starts.",
    );
    const damage = { sentence: "Segment 1, record 3: its checksum is wrong.", wal: null };
    disk.process = { state: "crashed", remains: { damage } as ProcessSource["remains"] };
    expect(disk.see(file(flipped)).note.text).toBe(`The disk is corrupt. ${damage.sentence}`);
    disk.process = { state: "stopped", broker: { damage } as ProcessSource["broker"] };
    expect(disk.see(file(flipped)).note).toEqual({ text: damage.sentence, tone: "bad" });
  });

  test("reports a full disk, and a disk failure that stopped the node", () => {
    const disk = new Disk();
    disk.process = { state: "running", broker: { isDiskFull: true } as ProcessSource["broker"] };
    expect(disk.see(file(bytes)).note.text).toContain("accepts no writes until space is available");
    expect(disk.see(torn).note.text).toContain("(9 bytes) is truncated before the retry");
    const stopped = "The disk failed: fsync failed: input/output error";
    disk.process = { state: "stopped", broker: { stopped } as ProcessSource["broker"] };
    expect(disk.see(file(bytes)).note).toEqual({ text: stopped, tone: "bad" });
  });
});
