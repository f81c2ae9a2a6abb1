import { ByteReader, ByteWriter, NO_BYTES } from "../../base/bytes.ts";
import type { NodeId } from "../../base/ids.ts";
import { readUnsignedVarint, writeUnsignedVarint } from "../../base/varint.ts";
import type { Entry } from "../message.ts";

/*
 * Membership changes, encoded like etcd's raftpb (Protocol Buffers) so that each implementation can read the
 * other's log.
 */

/**
 * One step of a membership change. Adding a learner as a node promotes it, and an update changes nothing in
 * Raft.
 */
export type ConfChangeType =
  | "ConfChangeAddNode"
  | "ConfChangeRemoveNode"
  | "ConfChangeUpdateNode"
  | "ConfChangeAddLearnerNode";

/** One step of a membership change. With `nodeId` 0 it has no effect. */
export interface ConfChangeSingle {
  readonly type: ConfChangeType;
  readonly nodeId: NodeId;
}

/**
 * How a multi-step change takes effect (Raft thesis, section 4.3).
 *
 * - auto: directly if there is only one step, otherwise like jointImplicit;
 * - jointImplicit: through a joint configuration, which ends automatically;
 * - jointExplicit: through a joint configuration, which ends when an empty change is proposed.
 */
export type ConfChangeTransition = "auto" | "jointImplicit" | "jointExplicit";

/** The legacy format, with exactly one step. */
export interface ConfChangeV1 {
  /** An opaque ID chosen by the proposer. */
  readonly id: number;
  readonly type: ConfChangeType;
  readonly nodeId: NodeId;
  readonly context: Uint8Array;
}

/** A change with any number of steps. An empty change with transition "auto" exits a joint configuration. */
export interface ConfChangeV2 {
  readonly transition: ConfChangeTransition;
  readonly changes: readonly ConfChangeSingle[];
  /** Application data, handed to the state machine with the entry. */
  readonly context: Uint8Array;
}

/** A membership change in either format. Only `ConfChangeV2` can change several members at once. */
export type ConfChange = ConfChangeV1 | ConfChangeV2;

/** Describes why and where decoding a membership change failed. */
export interface ConfChangeDecodeError {
  readonly error: string;
  /** Byte offset from the start of the entry's data. */
  readonly offset: number;
}

const isConfChangeV2 = (change: ConfChange): change is ConfChangeV2 => "changes" in change;

/** Converts a change to the V2 format. */
export function asV2(change: ConfChange): ConfChangeV2 {
  if (isConfChangeV2(change)) return change;
  const { type, nodeId, context } = change;
  return { transition: "auto", changes: [{ type, nodeId }], context };
}

/** True if the change leaves a joint configuration. */
export const leavesJoint = (change: ConfChangeV2): boolean =>
  change.transition === "auto" && change.changes.length === 0;

/** True if the change goes through a joint configuration. */
export const entersJoint = (change: ConfChangeV2): boolean =>
  change.transition !== "auto" || change.changes.length > 1;

const TYPES: readonly ConfChangeType[] = [
  "ConfChangeAddNode",
  "ConfChangeRemoveNode",
  "ConfChangeUpdateNode",
  "ConfChangeAddLearnerNode",
];
const TRANSITIONS: readonly ConfChangeTransition[] = ["auto", "jointImplicit", "jointExplicit"];

/** Encodes a change as the type and data of a log entry. */
export function encodeConfChange(change: ConfChange): Pick<Entry, "type" | "data"> {
  const writer = new ByteWriter("little");
  if (isConfChangeV2(change)) {
    writeNumber(writer, 1, TRANSITIONS.indexOf(change.transition));
    for (const { type, nodeId } of change.changes) {
      const single = new ByteWriter("little");
      writeNumber(single, 1, TYPES.indexOf(type));
      writeNumber(single, 2, nodeId);
      writeField(writer, 2, single.take());
    }
    if (change.context.length > 0) writeField(writer, 3, change.context);
    return { type: "EntryConfChangeV2", data: writer.take() };
  }
  writeNumber(writer, 1, change.id);
  writeNumber(writer, 2, TYPES.indexOf(change.type));
  writeNumber(writer, 3, change.nodeId);
  if (change.context.length > 0) writeField(writer, 4, change.context);
  return { type: "EntryConfChange", data: writer.take() };
}

/** Decodes an entry of type EntryConfChange or EntryConfChangeV2. */
export function decodeConfChange(
  entry: Pick<Entry, "type" | "data">,
): ConfChange | ConfChangeDecodeError {
  const fields = readFields(entry.data);
  if ("error" in fields) return fields;
  return entry.type === "EntryConfChange" ? toV1(fields.list) : toV2(fields.list);
}

/** One field of a protocol buffers message. */
interface Field {
  readonly id: number;
  readonly value: number | Uint8Array;
  readonly offset: number;
}

function toV1(fields: readonly Field[]): ConfChangeV1 | ConfChangeDecodeError {
  let id = 0;
  let type: ConfChangeType = "ConfChangeAddNode";
  let nodeId = 0;
  let context = NO_BYTES;
  for (const field of fields) {
    if (field.id < 1 || field.id > 4) continue;
    if ((typeof field.value === "number") !== field.id < 4) return wrongKind(field);
    if (field.id === 1) id = field.value as number;
    if (field.id === 2) {
      const known = TYPES[field.value as number];
      if (known === undefined) return unknownValue(field, "change type");
      type = known;
    }
    if (field.id === 3) nodeId = field.value as number;
    if (field.id === 4) context = field.value as Uint8Array;
  }
  return { id, type, nodeId: nodeId as NodeId, context };
}

function toV2(fields: readonly Field[]): ConfChangeV2 | ConfChangeDecodeError {
  let transition: ConfChangeTransition = "auto";
  const changes: ConfChangeSingle[] = [];
  let context = NO_BYTES;
  for (const field of fields) {
    if (field.id < 1 || field.id > 3) continue;
    if ((typeof field.value === "number") !== (field.id === 1)) return wrongKind(field);
    if (field.id === 1) {
      const known = TRANSITIONS[field.value as number];
      if (known === undefined) return unknownValue(field, "transition");
      transition = known;
    }
    if (field.id === 2) {
      const single = toSingle(field.value as Uint8Array, field.offset);
      if ("error" in single) return single;
      changes.push(single);
    }
    if (field.id === 3) context = field.value as Uint8Array;
  }
  return { transition, changes, context };
}

function toSingle(data: Uint8Array, at: number): ConfChangeSingle | ConfChangeDecodeError {
  const fields = readFields(data);
  if ("error" in fields) return { error: fields.error, offset: at + fields.offset };
  let type: ConfChangeType = "ConfChangeAddNode";
  let nodeId = 0;
  for (const field of fields.list) {
    if (field.id < 1 || field.id > 2) continue;
    const placed = { ...field, offset: at + field.offset };
    if (typeof field.value !== "number") return wrongKind(placed);
    if (field.id === 1) {
      const known = TYPES[field.value];
      if (known === undefined) return unknownValue(placed, "change type");
      type = known;
    }
    if (field.id === 2) nodeId = field.value;
  }
  return { type, nodeId: nodeId as NodeId };
}

const wrongKind = ({ id, offset }: Field): ConfChangeDecodeError => ({
  error: `field ${id} of a membership change has the wrong wire type`,
  offset,
});

const unknownValue = ({ value, offset }: Field, what: string): ConfChangeDecodeError => ({
  error: `unknown ${what} ${String(value)} in a membership change`,
  offset,
});

/**
 * Parses space-separated steps: v1 adds voter 1, l2 adds learner 2, r3 removes node 3 and u4 updates node 4.
 * Error messages match etcd's.
 */
export function confChangesFromString(
  text: string,
): readonly ConfChangeSingle[] | { readonly error: string } {
  const words = text.trim() === "" ? [] : text.trim().split(" ");
  const changes: ConfChangeSingle[] = [];
  for (const word of words) {
    if (word.length < 2) return { error: `unknown token ${word}` };
    const type = TYPE_OF_LETTER[word[0]!];
    if (type === undefined) return { error: `unknown input: ${word}` };
    const digits = word.slice(1);
    if (!/^\d+$/.test(digits)) {
      return { error: `strconv.ParseUint: parsing ${JSON.stringify(digits)}: invalid syntax` };
    }
    const id = Number(digits);
    if (!Number.isSafeInteger(id)) {
      return { error: `strconv.ParseUint: parsing "${digits}": value out of range` };
    }
    changes.push({ type, nodeId: id as NodeId });
  }
  return changes;
}

/** The inverse of confChangesFromString. */
export function confChangesToString(changes: readonly ConfChangeSingle[]): string {
  return changes.map(({ type, nodeId }) => `${LETTER_OF_TYPE[type]}${nodeId}`).join(" ");
}

const TYPE_OF_LETTER: Readonly<Record<string, ConfChangeType | undefined>> = {
  v: "ConfChangeAddNode",
  l: "ConfChangeAddLearnerNode",
  r: "ConfChangeRemoveNode",
  u: "ConfChangeUpdateNode",
};

const LETTER_OF_TYPE: Readonly<Record<ConfChangeType, string>> = {
  ConfChangeAddNode: "v",
  ConfChangeAddLearnerNode: "l",
  ConfChangeRemoveNode: "r",
  ConfChangeUpdateNode: "u",
};

// The subset of the protocol buffers encoding that is needed: varints (wire type 0) and
// length-delimited bytes (wire type 2). Unknown fields, including fixed-width ones, are skipped.

const NUMBER = 0;
const FIXED_64 = 1;
const BYTES = 2;
const FIXED_32 = 5;

/** Fields with value 0 are omitted: a missing field means 0. */
function writeNumber(writer: ByteWriter, id: number, value: number): void {
  if (value === 0) return;
  writer.u8(id * 8 + NUMBER);
  writeUnsignedVarint(writer, value);
}

function writeField(writer: ByteWriter, id: number, data: Uint8Array): void {
  writer.u8(id * 8 + BYTES);
  writeUnsignedVarint(writer, data.length);
  writer.bytes(data);
}

function readFields(data: Uint8Array): { readonly list: Field[] } | ConfChangeDecodeError {
  const reader = new ByteReader(data, "little");
  const list: Field[] = [];
  while (reader.remaining > 0) {
    const offset = reader.position;
    const tag = readUnsignedVarint(reader);
    const id = Math.floor(tag / 8);
    const kind = tag % 8;
    if (kind === NUMBER) list.push({ id, value: readUnsignedVarint(reader), offset });
    else if (kind === BYTES)
      list.push({ id, value: reader.bytes(readUnsignedVarint(reader)), offset });
    else if (kind === FIXED_64) reader.skip(8);
    else if (kind === FIXED_32) reader.skip(4);
    else reader.fail();
    if (reader.failed || id === 0) {
      return { error: "invalid membership change encoding", offset };
    }
  }
  return { list };
}
