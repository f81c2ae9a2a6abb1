/** Copies of a disk, as a crash or a corruption would leave it. */
import { nodeId } from "../../../core/base/ids.ts";
import type { BrokerConfig } from "../../../core/broker/index.ts";
import { prefixOfFileName } from "../../../core/broker/segments/segmentFile.ts";
import { SEGMENT_HEADER_BYTES } from "../../../core/wal/index.ts";
import { pick } from "../../../core/base/chance.ts";
import type { Chance } from "../../../core/base/chance.ts";
import type { Disk } from "../../../core/machines/disk/disk.ts";
import { randomSectors, SECTOR_BYTES } from "../../../core/machines/disk/diskFiles.ts";
import { isWal, recordsOf } from "../../../core/machines/disk/walFiles.ts";
import type { Corruption, DiskCopy } from "./diskCopy.ts";
import { appendInvalidRecords, changeFormat } from "./invalidData.ts";
import { appendRandomRecords } from "./randomRecords.ts";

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
    files.set(name, bytes.subarray(0, pick(chance, ends)));
  }
  return { files, cause: "its power failed now", starts: "always" };
}

/** The disk must be idle. Returns null if the corruption that was drawn does not apply. */
export function corruptedCopy(disk: Disk, config: BrokerConfig, chance: Chance): DiskCopy | null {
  const files = new Map(
    disk.files.map(({ name, bytes, durableBytes }) => [name, bytes.subarray(0, durableBytes)]),
  );
  const lastFile = [...files.keys()].findLast(isWal);
  const records = lastFile === undefined ? [] : recordsOf(lastFile, files.get(lastFile)!);
  if (lastFile === undefined || records.length === 0) return null;
  const change = pick(chance, CORRUPTIONS)({ files, lastFile, records, config }, chance);
  return change && { files, starts: "maybe", ...change };
}

const flipBit: Corruption = ({ files, lastFile, records }, chance) => {
  const name = chance.below(2) === 0 ? lastFile : pick(chance, [...files.keys()]);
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
  const from = pick(chance, [0, pick(chance, durable).position, durable.at(-1)!.position]);
  const to = Math.min(last.position, from - (from % SECTOR_BYTES) + SECTOR_BYTES);
  files.get(lastFile)!.fill(0, from, to);
  return { cause: `bytes ${from} to ${to - 1} of ${lastFile} read as zeros` };
};

/** Removes or truncates a file, or gives it the contents of another one. */
const loseFile: Corruption = ({ files, lastFile }, chance) => {
  const others = [...files.keys()].filter((name) => name !== lastFile);
  const kind = pick(chance, [isWal, isSegment, isSegment, (name: string) => !isWal(name)]);
  const names = others.filter(kind);
  if (names.length === 0) return null;
  const name = pick(chance, [pick(chance, names), names.at(-1)!]);
  const way = chance.below(3);
  if (way === 0) {
    files.delete(name);
    return { cause: `${name} were missing` };
  }
  if (way === 1) {
    const bytes = files.get(name)!;
    const ends = isWal(name) ? recordsOf(name, bytes).map(({ position }) => position) : [];
    const sizeBytes = pick(chance, [
      0,
      chance.between(0, bytes.length),
      pick(chance, [0, ...ends]),
    ]);
    files.set(name, bytes.subarray(0, sizeBytes));
    return { cause: `${name} were truncated to ${sizeBytes} bytes` };
  }
  const other = pick(chance, [...names, lastFile]);
  files.set(name, files.get(other)!);
  return { cause: `${name} had the contents of ${other}` };
};

/** Removes all files of the WAL, or of the partitions. */
const loseFiles: Corruption = ({ files }, chance) => {
  const names = [...files.keys()];
  if (!names.some(isSegment)) return null;
  const kind = pick(chance, [isWal, isSegment]);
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

const CORRUPTIONS = [
  flipBit,
  loseSector,
  loseFile,
  loseFile,
  loseFiles,
  moveDisk,
  appendInvalidRecords,
  appendRandomRecords,
  appendRandomRecords,
  changeFormat,
];

/** A flipped bit in a last record that contains such a sector cannot be told from a torn write. */
function hasZeroSector(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += SECTOR_BYTES) {
    if (bytes.subarray(at, at + SECTOR_BYTES).every((byte) => byte === 0)) return true;
  }
  return false;
}

export function isSegment(name: string): boolean {
  return prefixOfFileName(name) !== null;
}
