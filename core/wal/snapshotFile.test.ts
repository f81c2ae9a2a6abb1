import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ByteWriter } from "../base/bytes.ts";
import { crc32c } from "../base/crc32c.ts";
import { index, nodeId, term } from "../base/ids.ts";
import {
  decodeSnapshot,
  encodeSnapshot,
  findSnapshots,
  snapshotFileName,
  snapshotOfFileName,
  temporaryFileName,
} from "./snapshotFile.ts";
import type { SnapshotFile } from "./snapshotFile.ts";

const SNAPSHOT: SnapshotFile = {
  group: 7,
  index: index(300),
  term: term(4),
  members: {
    voters: [nodeId(1), nodeId(2)],
    learners: [nodeId(3)],
    votersOutgoing: [nodeId(1)],
    learnersNext: [],
    autoLeave: true,
  },
  data: Uint8Array.from(Buffer.from("{}")),
};
/** Computed by an independent program from the description of the format. */
const BYTES = [
  "4348534e", // "CHSN"
  "01000000", // version
  "07000000", // group
  "2c01000000000000", // index
  "0400000000000000", // term
  "01", // auto leave
  "0200000001000000000000000200000000000000", // voters
  "010000000300000000000000", // learners
  "010000000100000000000000", // outgoing voters
  "00000000", // next learners
  "020000007b7d", // data
  "8421afb4", // crc32c
].join("");

const bytesOf = (hex: string) => Uint8Array.from(Buffer.from(hex, "hex"));
const at = (group: number, entry: number): SnapshotFile => ({
  ...SNAPSHOT,
  group,
  index: index(entry),
});
const fileOf = (snapshot: SnapshotFile): [string, Uint8Array] => [
  snapshotFileName(snapshot),
  encodeSnapshot(snapshot).next().value,
];

test("a snapshot encodes to the expected bytes and decodes back", () => {
  expect(Buffer.from(encodeSnapshot(SNAPSHOT).next().value).toString("hex")).toBe(BYTES);
  expect(decodeSnapshot(bytesOf(BYTES))).toEqual(SNAPSHOT);
});

test("rejects any truncation or single bit flip", () => {
  const bytes = bytesOf(BYTES);
  for (let size = 0; size < bytes.length; size++) {
    expect(typeof decodeSnapshot(bytes.subarray(0, size)), `cut at ${size}`).toBe("string");
  }
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    const flipped = Uint8Array.from(bytes);
    flipped[bit >> 3]! ^= 1 << (bit & 7);
    expect(decodeSnapshot(flipped), `bit ${bit}`).toBe("its checksum is wrong");
  }
  expect(typeof decodeSnapshot(Uint8Array.from([...bytes, 0]))).toBe("string");
});

test("rejects an intact file in another format with a reason", () => {
  const body = BYTES.slice(0, -8);
  const read = (from: string, to: string) => {
    const writer = new ByteWriter("little");
    writer.bytes(bytesOf(body.replace(from, to)));
    writer.u32(crc32c(writer.peek()));
    return decodeSnapshot(writer.take());
  };
  expect(read("4348", "4448")).toBe("the file is not a snapshot");
  expect(read("4e01", "4e09")).toBe("unknown format version 9");
  expect(read("020000007b7d", "030000007b7d")).toBe("the file size does not match its contents");
  expect(read("020000007b7d", "010000007b7d")).toBe("the file size does not match its contents");
});

test("rejects random bytes without throwing", () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
      expect(typeof decodeSnapshot(bytes)).toBe("string");
    }),
  );
});

test("file names contain the group and index, and temporary files do not count as snapshots", () => {
  const file = "snapshot-0000000007-00000000000000000300.snap";
  expect(snapshotFileName(SNAPSHOT)).toBe(file);
  expect(snapshotOfFileName(file)).toEqual({ group: 7, index: 300 });
  expect(snapshotOfFileName(temporaryFileName(SNAPSHOT))).toBeNull();
  expect(snapshotOfFileName("wal-00000000000000000001.log")).toBeNull();
});

test("lists snapshots by descending index, regardless of file order", () => {
  const far = at(0, 2 ** 40);
  const image = new Map([at(0, 9), far, at(0, 10), at(1, 11)].map(fileOf));
  const { snapshots } = findSnapshots(image, 0);
  expect(snapshots.map((snapshot) => snapshot.index)).toEqual([2 ** 40, 10, 9]);
  expect(snapshots[0]).toEqual(far);
  expect(findSnapshots(image, 1).snapshots).toEqual([at(1, 11)]);
});

test("invalid snapshots are reported with a reason, and temporary files are reported as leftovers", () => {
  const [file, bytes] = fileOf(at(0, 9));
  const image = new Map([
    [file, bytes],
    [snapshotFileName(at(0, 10)), bytes],
    [snapshotFileName(at(0, 11)), bytes.subarray(1)],
    [temporaryFileName(at(0, 12)), bytes.subarray(0, 5)],
    [temporaryFileName(at(1, 12)), bytes.subarray(0, 5)],
    ["wal-00000000000000000001.log", bytes],
  ]);
  expect(findSnapshots(image, 0)).toEqual({
    snapshots: [at(0, 9)],
    ignored: [
      {
        file: snapshotFileName(at(0, 10)),
        reason: "its group or index does not match its file name",
      },
      { file: snapshotFileName(at(0, 11)), reason: "its checksum is wrong" },
    ],
    leftovers: [temporaryFileName(at(0, 12))],
  });
});
