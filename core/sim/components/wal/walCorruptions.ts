/** Corrupts the files of a plain log, and writes parts with correct checksums that recovery must reject. */
import { joinBytes } from "../../../base/bytes.ts";
import { index, nodeId, term } from "../../../base/ids.ts";
import { RECORD_HEADER_BYTES, segmentFileName } from "../../../wal/index.ts";
import type { WalRecord } from "../../../wal/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import {
  encode,
  filesOf,
  OWNER,
  PlainLog,
  withChecksum,
} from "../../checkers/recovery/plainLog.ts";
import type { Part } from "../../checkers/recovery/plainLog.ts";
import { SECTOR_BYTES } from "../../disk/diskFiles.ts";
import { checkRecovery, sectorEnd } from "./walRecovery.ts";

/** The positions of the fields in a segment header. */
const FIELDS = {
  magic: 0,
  version: 4,
  segment: 8,
  predecessor: 16,
  sequence: 24,
  node: 32,
  generation: 36,
};
const UNKNOWN_KIND = 15;
const OTHER_FILES = ["notes.txt", segmentFileName(0), segmentFileName(1e19)];

/** Recovers a copy of the log in which one part is invalid, or one file is corrupt or missing. */
export function checkCorruption(log: PlainLog, chance: Chance): void {
  let parts = log.parts.slice();
  const live = parts.filter(({ segment }) => segment >= log.start);
  if (live.length === 0) return;
  const starts = live.filter(({ record }) => record === null || record.kind === "logStart");
  const victim = pick(chance, pick(chance, [live.slice(-1), live.slice(-4), starts, live]));
  const flawed =
    chance.below(2) === 0 && flawedPart(live.slice(0, live.indexOf(victim)), victim, chance);
  if (flawed) {
    const at = parts.findLastIndex(
      (one) => one.file === flawed.file && one.position === flawed.position,
    );
    parts = flawed.record === null ? parts.with(at, flawed) : [...parts.slice(0, at), flawed];
  }
  const files = filesOf(parts.filter(({ segment }) => segment >= log.start));
  if (!flawed) corrupt(files, live.slice(live.indexOf(victim)), chance);
  files.set(pick(chance, OTHER_FILES), victim.bytes);
  const copy = new PlainLog(parts, log.start, log.segment);
  checkRecovery(copy, new Map([...files].reverse()), OWNER.generation + 1);
}

/** Corrupts the first of `parts`, and may end its file in that part or a later one. */
function corrupt(files: Map<string, Uint8Array>, parts: readonly Part[], chance: Chance): void {
  const { file, position, record, bytes: own } = parts[0]!;
  const bytes = files.get(file)!;
  const byte = position + pick(chance, [0, 1, chance.below(own.length), own.length - 1]);
  const way = pick(chance, ["flip", "flip", "zero", "zero", "zero", "cut", "cut", "remove"]);
  if (way === "remove") return void files.delete(file);
  if (way === "flip") bytes[byte]! ^= 1 << chance.below(8);
  const end = sectorEnd(byte);
  if (way === "zero")
    bytes.fill(0, pick(chance, [byte, end - SECTOR_BYTES]), end - pick(chance, [0, 0, 0, 1]));
  // The size of a corrupt header is unknown, so it is not specified whether a cut lies within it.
  const mayCut = record !== null && bytes[FIELDS.version] !== 0;
  if (way !== "cut" && (!mayCut || chance.below(2) === 0)) return;
  const last = parts[1]?.file === file && chance.below(2) === 0 ? parts[1] : parts[0]!;
  const sizes = [0, 1, RECORD_HEADER_BYTES, RECORD_HEADER_BYTES, last.bytes.length - 1];
  files.set(file, bytes.subarray(0, last.position + pick(chance, sizes)));
}

/** Replaces the victim or its segment's header with a part that only a faulty writer or a later release would write. */
function flawedPart(before: readonly Part[], victim: Part, chance: Chance): Part {
  if (victim.record !== null && chance.below(6) > 0)
    return { ...victim, bytes: invalidRecord(before, victim, chance), flaw: "recordWrong" };
  const headers = [...before, victim].filter(({ record }) => record === null);
  const header = headers.at(-1)!;
  const body = header.bytes.subarray(0, -4);
  const fields = Object.values(FIELDS).filter((at) => {
    // These two can only contradict an earlier segment.
    if (at === FIELDS.sequence) return headers.length > 1 || header.segment === 1;
    return at === FIELDS.generation ? headers.at(-2)?.version === 2 : at < body.length;
  });
  const at = pick(chance, fields);
  const flaw = at === FIELDS.node ? "otherNodesDisk" : "segmentHeaderWrong";
  // A field's second byte changes, because the version's first byte decides the size of the header.
  return { ...header, bytes: withChecksum(body.with(at + 1, body[at + 1]! ^ 1)), flaw };
}

function invalidRecord(before: readonly Part[], part: Part, chance: Chance): Uint8Array {
  const record = part.record!;
  const { sequence, segment, version } = part;
  const payload = part.bytes.subarray(RECORD_HEADER_BYTES);
  const last = payload.length - 1;
  const payloads: Uint8Array[] = version === 2 ? [payload.with(last, 1)] : [];
  // An entry's type follows its term and index, and a snapshot record ends with a flag.
  if (record.kind === "entry") payloads.push(payload.with(16, 3));
  else payloads.push(payload.subarray(0, -1), joinBytes([payload, payload.subarray(-1)]));
  if (record.kind === "snapshot") payloads.push(payload.with(last - 1, 2));

  const starts = record.kind === "logStart" ? [0, Math.max(2, segment), segment + 1] : [1];
  const records: WalRecord[] = starts.map((one) => ({
    kind: "logStart",
    segment: one,
    carriedCount: 0,
  }));
  // A preamble takes effect as a whole, so its records cannot contradict each other.
  const effective = part.isPreamble ? before.filter((one) => one.segment < segment) : before;
  const earlier = effective.map((one) => one.record);
  const entry = earlier.findLast((one) => one?.kind === "entry" || one?.kind === "snapshot");
  if (entry?.kind === "entry") records.push({ ...entry, index: index(entry.index + 2) });
  const state = earlier.findLast((one) => one?.kind === "hardState");
  if (state && state.term > 0) records.push({ ...state, term: term(state.term - 1) });
  if (state && state.commit > 0) records.push({ ...state, commit: index(state.commit - 1) });
  if (state && state.vote > 0) records.push({ ...state, vote: nodeId(state.vote - 1) });

  const marks = [{ sequence: sequence + 1 }, { durableBefore: sequence }, { durableBefore: -1 }];
  return pick(chance, [
    () => encode({ ...part, ...pick(chance, marks) }),
    () => encode({ ...part, record: pick(chance, records) }),
    () => encode({ ...part, record: pick(chance, records) }),
    () => encode(part, pick(chance, payloads)),
    () => encode(part, payload, UNKNOWN_KIND),
  ])();
}
