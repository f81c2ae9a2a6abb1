/** Copies of a disk, as a crash or a corruption would leave it. */
import { ByteWriter, joinBytes, NO_BYTES } from "../../../base/bytes.ts";
import { index, leaderEpoch, nodeId, offset, term } from "../../../base/ids.ts";
import type { BrokerConfig } from "../../../broker/index.ts";
import { prefixOfFileName } from "../../../broker/segments/segmentFile.ts";
import {
  FORMAT_VERSION,
  readRecordHeader,
  RECORD_HEADER_BYTES,
  SEGMENT_HEADER_BYTES,
  segmentOfFileName,
} from "../../../wal/index.ts";
import type { RecordHeader, WalRecord } from "../../../wal/index.ts";
import { sealRecord, writeRecord } from "../../../wal/recordFormat.ts";
import type { Chance } from "../../chance.ts";
import type { Disk } from "../../disk/disk.ts";
import { randomSectors, SECTOR_BYTES } from "../../disk/diskFiles.ts";

/** The files and settings from which a broker would start. */
export interface DiskCopy {
  readonly files: Map<string, Uint8Array>;
  /** Completes "If ...". */
  readonly cause: string;
  /** A broker that starts "maybe" must have lost nothing. */
  readonly starts: "always" | "maybe" | "never";
  readonly config?: Partial<BrokerConfig>;
}

/** Keeps all, none, a prefix or some sectors of the unsynced bytes, and all or none of the unsynced names. */
export function crashedCopy(disk: Disk, chance: Chance): DiskCopy {
  const files = new Map<string, Uint8Array>();
  for (const file of chance.below(2) === 0 ? disk.files : disk.durableFiles) {
    const { name, bytes, durableBytes, sizeBytes } = file;
    if (chance.below(3) === 0) {
      for (const { from, to } of randomSectors(file, () => chance.below(2) === 0))
        bytes.fill(0, from, to);
    }
    const ends = [durableBytes, chance.between(durableBytes, sizeBytes), sizeBytes];
    files.set(name, bytes.subarray(0, pick(ends, chance)));
  }
  return { files, cause: "its power failed now", starts: "always" };
}

/** The synced bytes of an idle disk, and the position of its WAL's last record. */
interface Original {
  readonly files: Map<string, Uint8Array>;
  readonly lastFile: string;
  readonly records: readonly PlacedRecord[];
  readonly config: BrokerConfig;
}

type PlacedRecord = RecordHeader & { readonly position: number };

/** Changes the files. Returns null if it does not apply, or if no recovery could notice the change. */
type Corruption = (
  original: Original,
  chance: Chance,
) => (Pick<DiskCopy, "cause"> & Partial<DiskCopy>) | null;

/** The disk must be idle. Returns null if the corruption that was drawn does not apply. */
export function corruptedCopy(disk: Disk, config: BrokerConfig, chance: Chance): DiskCopy | null {
  const files = new Map(
    disk.files.map(({ name, bytes, durableBytes }) => [name, bytes.subarray(0, durableBytes)]),
  );
  const lastFile = [...files.keys()].findLast(isWal);
  const records = lastFile === undefined ? [] : recordsOf(lastFile, files.get(lastFile)!);
  if (lastFile === undefined || records.length === 0) return null;
  const change = pick(CORRUPTIONS, chance)({ files, lastFile, records, config }, chance);
  return change && { files, starts: "maybe", ...change };
}

const flipBit: Corruption = ({ files, lastFile, records }, chance) => {
  const name = chance.below(2) === 0 ? lastFile : pick([...files.keys()], chance);
  const bytes = files.get(name)!;
  const isLastRecord = name === lastFile && chance.below(2) === 0;
  if (bytes.length === 0 || (name === lastFile && hasZeroSector(bytes))) return null;
  const end = chance.below(4) === 0 ? SEGMENT_HEADER_BYTES : bytes.length;
  const byte = isLastRecord
    ? chance.between(records.at(-1)!.position, bytes.length - 1)
    : chance.below(Math.min(end, bytes.length));
  bytes[byte]! ^= 1 << chance.below(8);
  return { cause: `a bit flipped in byte ${byte} of ${name}` };
};

/** This looks like a torn write, except that the last record marks the lost one as durable. */
const loseSector: Corruption = ({ files, lastFile, records }, chance) => {
  const last = records.at(-1)!;
  const durable = records.filter(({ sequence }) => sequence <= last.durableBefore);
  if (durable.length === 0) return null;
  const from = pick([0, pick(durable, chance).position, durable.at(-1)!.position], chance);
  const to = Math.min(last.position, from - (from % SECTOR_BYTES) + SECTOR_BYTES);
  files.get(lastFile)!.fill(0, from, to);
  return { cause: `bytes ${from} to ${to - 1} of ${lastFile} read as zeros` };
};

/** Removes or truncates a file, or gives it the contents of another one. */
const loseFile: Corruption = ({ files, lastFile }, chance) => {
  const others = [...files.keys()].filter((name) => name !== lastFile);
  const kind = pick([isWal, isSegment, isSegment, (name: string) => !isWal(name)], chance);
  const names = others.filter(kind);
  if (names.length === 0) return null;
  const name = pick([pick(names, chance), names.at(-1)!], chance);
  const way = chance.below(3);
  if (way === 0) {
    files.delete(name);
    return { cause: `${name} were missing` };
  }
  if (way === 1) {
    const bytes = files.get(name)!;
    const ends = isWal(name) ? recordsOf(name, bytes).map(({ position }) => position) : [];
    const sizeBytes = pick(
      [0, chance.between(0, bytes.length), pick([0, ...ends], chance)],
      chance,
    );
    files.set(name, bytes.subarray(0, sizeBytes));
    return { cause: `${name} were truncated to ${sizeBytes} bytes` };
  }
  const other = pick([...names, lastFile], chance);
  files.set(name, files.get(other)!);
  return { cause: `${name} had the contents of ${other}` };
};

/** Removes all files of the WAL, or of the partitions. */
const loseFiles: Corruption = ({ files }, chance) => {
  const names = [...files.keys()];
  if (!names.some(isSegment)) return null;
  const kind = pick([isWal, isSegment], chance);
  for (const name of names.filter(kind)) files.delete(name);
  return { cause: `all ${kind === isWal ? "WAL" : "partition"} segments were missing` };
};

const moveDisk: Corruption = ({ config: { id, peers }, records }, chance) => {
  if (chance.below(2) === 0) {
    const config = { id: nodeId(id + 1) };
    return { cause: "its disk were given another node ID", starts: "never", config };
  }
  const isStandalone = peers.length === 0;
  const proof = isStandalone ? "entry" : "hardState";
  if (!records.some(({ kind, group }) => kind === proof && group === 0)) return null;
  const cause = `it were restarted ${isStandalone ? "in a cluster" : "standalone"}`;
  return { cause, starts: "never", config: { peers: isStandalone ? [id] : [] } };
};

/** Appends intact records that contradict each other. */
const contradict: Corruption = ({ files, lastFile, records }, chance) => {
  const [what, added, skipped = 0, ahead = 0] = pick(CONTRADICTIONS, chance);
  const bytes = files.get(lastFile)!;
  const segment = segmentOfFileName(lastFile)!;
  const writer = new ByteWriter("little");
  const { sequence: last } = records.at(-1)!;
  for (const [at, record] of added.entries()) {
    const start = writer.size;
    const position = bytes.length + start;
    writeRecord(writer, record, { segment, position, sequence: last + 1 + at + skipped });
    sealRecord(writer, start, { segment, position, durableBefore: last + ahead });
  }
  files.set(lastFile, joinBytes([bytes, writer.peek()]));
  return { cause: `its WAL ended with ${what}`, starts: "never" };
};

const CORRUPTIONS = [flipBit, loseSector, loseFile, loseFile, loseFiles, moveDisk, contradict];

/** No run has a group with this number, or a topic with this name. */
const GROUP = { group: 2 ** 31 };
const REPLICA = { topic: "?", partition: 0 };

const hardState = (at: number, vote: number, commit: number): WalRecord => ({
  kind: "hardState",
  ...GROUP,
  term: term(at),
  vote: nodeId(vote),
  commit: index(commit),
});

const entry = (at: number): WalRecord => ({
  kind: "entry",
  ...GROUP,
  term: term(1),
  index: index(at),
  entryType: "EntryNormal",
  context: null,
  data: NO_BYTES,
});

const truncation = (to: number): WalRecord => ({
  kind: "truncateReplica",
  ...REPLICA,
  toOffset: offset(to),
});

const batch = (at: number): WalRecord => ({
  kind: "produce",
  ...REPLICA,
  baseOffset: offset(at),
  lastOffset: offset(at),
  recordCount: 1,
  leaderEpoch: leaderEpoch(0),
  batch: NO_BYTES,
});

/** A description, the records, and how far their sequence numbers and durable-before marks are ahead. */
const CONTRADICTIONS: readonly (readonly [string, readonly WalRecord[], number?, number?])[] = [
  ["a gap in its sequence numbers", [entry(1)], 1],
  ["a record that marks itself as durable", [entry(1)], 0, 1],
  ["a second log start in one segment", [{ kind: "logStart", segment: 1, carriedCount: 0 }]],
  ["a term that decreases", [hardState(2, 1, 0), hardState(1, 1, 0)]],
  ["a commit index that decreases", [entry(1), hardState(1, 1, 1), hardState(1, 1, 0)]],
  ["two votes in one term", [hardState(1, 1, 0), hardState(1, 2, 0)]],
  ["a gap between entries", [entry(1), entry(3)]],
  ["a Raft log that lacks its first entry", [entry(2)]],
  ["a partition that lacks its first records", [truncation(1)]],
  ["a gap between offsets", [truncation(1), batch(2), truncation(2)]],
];

export function recordsOf(file: string, bytes: Uint8Array): PlacedRecord[] {
  const place = { segment: segmentOfFileName(file)!, version: FORMAT_VERSION } as const;
  const records: PlacedRecord[] = [];
  for (let position = SEGMENT_HEADER_BYTES; ;) {
    const header = readRecordHeader(bytes, place, position);
    if (header === null) return records;
    records.push({ ...header, position });
    position += RECORD_HEADER_BYTES + header.payloadBytes;
  }
}

/** A flipped bit in a last record that contains such a sector cannot be told from a torn write. */
function hasZeroSector(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += SECTOR_BYTES) {
    if (bytes.subarray(at, at + SECTOR_BYTES).every((byte) => byte === 0)) return true;
  }
  return false;
}

export function isWal(name: string): boolean {
  return segmentOfFileName(name) !== null;
}

export function isSegment(name: string): boolean {
  return prefixOfFileName(name) !== null;
}

function pick<Item>(items: readonly Item[], chance: Chance): Item {
  return items[chance.below(items.length)]!;
}
