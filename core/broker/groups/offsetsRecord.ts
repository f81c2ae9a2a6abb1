import { hexOf } from "../../base/hex.ts";
import { ByteReader, ByteWriter, copyBytes } from "../../base/bytes.ts";
import { utf8Decode, utf8Encode } from "../../base/utf8.ts";
import { readUnsignedVarint, writeUnsignedVarint } from "../../base/varint.ts";
import type { RecordInput } from "../../wire/index.ts";
import { readInt64, writeInt64 } from "../../wire/int64.ts";

/**
 * A record of the offsets topic, in Kafka's format: OffsetCommitKey 1 with OffsetCommitValue 4, or
 * GroupMetadataKey 2 with GroupMetadataValue 3. An offset with its own expiry is an OffsetCommitValue 1, the only
 * version with that field, followed by its topic id. Version 3 can also be read. The last record for a key wins, and one without a value is a tombstone.
 */
export type OffsetsRecord =
  | {
      readonly kind: "offset";
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: OffsetValue | null;
    }
  | { readonly kind: "group"; readonly groupId: string; readonly value: GroupValue | null };

/** A committed offset, as stored in the value of a record of `__consumer_offsets`. */
export interface OffsetValue {
  readonly committedOffset: number;
  readonly committedLeaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** Distinguishes a topic from a recreated one with the same name; null if no id was stored. */
  readonly topicId: string | null;
  /** The expiry that the client requested, which overrides the broker's retention time. */
  readonly expireTimestampMs?: number;
  /** The retention time that the client requested, in a record from an earlier release. */
  readonly retentionMs?: number;
}

export interface GroupValue {
  readonly protocolType: string;
  readonly generation: number;
  /** Null while the group has no members. */
  readonly protocolName: string | null;
  /** Also null if the group was converted from the consumer protocol and must rebalance. */
  readonly leader: string | null;
  readonly stateTimestampMs: number;
  readonly members: readonly GroupValueMember[];
}
export interface GroupValueMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly subscription: Uint8Array;
  readonly assignment: Uint8Array;
}

const OFFSET_KEY_VERSION = 1;
const GROUP_KEY_VERSION = 2;
const GROUP_VALUE_VERSION = 3;
const OFFSET_VALUE_VERSION = 4;
const EXPIRING_VALUE_VERSION = 1;
const TOPIC_ID_TAG = 0;
const TOPIC_ID_BYTES = 16;
/** Only earlier releases wrote this tag. */
const RETENTION_TAG = 100;
const RETENTION_BYTES = 8;
const STRING_BYTES_MAX = 32_767;

/** Whether a name and a suffix of this size fit into a record's string. */
export function isStorable(name: string, suffixBytes = 0): boolean {
  const bytesMax = STRING_BYTES_MAX - suffixBytes;
  return name.length * 3 <= bytesMax || utf8Encode(name).length <= bytesMax;
}

export function encodeOffsetsRecord(record: OffsetsRecord): RecordInput {
  const key = new ByteWriter("big", 64);
  key.i16(record.kind === "offset" ? OFFSET_KEY_VERSION : GROUP_KEY_VERSION);
  writeString(key, record.groupId);
  if (record.kind === "group") {
    return { key: key.take(), value: record.value && encodeGroup(record.value) };
  }
  writeString(key, record.topic);
  key.i32(record.partition);
  return { key: key.take(), value: record.value && encodeOffset(record.value) };
}

/** Returns null for unknown record types and versions. */
export function decodeOffsetsRecord(
  key: Uint8Array | null,
  value: Uint8Array | null,
): OffsetsRecord | null {
  if (key === null) return null;
  const reader = new ByteReader(key, "big");
  const version = reader.i16();
  const groupId = readString(reader) ?? "";
  if (version === OFFSET_KEY_VERSION) {
    const topic = readString(reader) ?? "";
    const partition = reader.i32();
    const decoded = value && decodeValue(value, decodeOffset);
    if (reader.failed || decoded === undefined) return null;
    return { kind: "offset", groupId, topic, partition, value: decoded };
  }
  const decoded = value && decodeValue(value, decodeGroup);
  if (version !== GROUP_KEY_VERSION || reader.failed || decoded === undefined) return null;
  return { kind: "group", groupId, value: decoded };
}

function decodeValue<Value>(
  bytes: Uint8Array,
  decode: (reader: ByteReader, version: number) => Value | undefined,
): Value | undefined {
  const reader = new ByteReader(bytes, "big");
  const value = decode(reader, reader.i16());
  return reader.failed ? undefined : value;
}

function encodeOffset(value: OffsetValue): Uint8Array {
  const writer = new ByteWriter("big", 64);
  const { topicId, expireTimestampMs } = value;
  writer.i16(expireTimestampMs === undefined ? OFFSET_VALUE_VERSION : EXPIRING_VALUE_VERSION);
  writeInt64(writer, value.committedOffset);
  if (expireTimestampMs !== undefined) {
    writeString(writer, value.metadata);
    writer.i64(value.commitTimestampMs);
    writeInt64(writer, expireTimestampMs);
    if (topicId !== null) writeTopicId(writer, topicId);
    return writer.take();
  }
  writer.i32(value.committedLeaderEpoch);
  const metadata = utf8Encode(value.metadata);
  writeUnsignedVarint(writer, metadata.length + 1);
  writer.bytes(metadata);
  writer.i64(value.commitTimestampMs);
  writeUnsignedVarint(writer, topicId === null ? 0 : 1);
  if (topicId !== null) {
    writeUnsignedVarint(writer, TOPIC_ID_TAG);
    writeUnsignedVarint(writer, TOPIC_ID_BYTES);
    writeTopicId(writer, topicId);
  }
  return writer.take();
}

function writeTopicId(writer: ByteWriter, topicId: string): void {
  for (const byte of topicId.match(/../g) ?? []) writer.u8(Number.parseInt(byte, 16));
}

function decodeOffset(reader: ByteReader, version: number): OffsetValue | undefined {
  const committedOffset = readInt64(reader);
  if (version === EXPIRING_VALUE_VERSION) {
    return {
      committedOffset,
      committedLeaderEpoch: -1,
      metadata: readString(reader) ?? "",
      commitTimestampMs: reader.i64(),
      expireTimestampMs: readInt64(reader),
      topicId: reader.remaining === TOPIC_ID_BYTES ? hexOf(reader.bytes(TOPIC_ID_BYTES)) : null,
    };
  }
  const isFlexible = version === OFFSET_VALUE_VERSION;
  if (!isFlexible && version !== OFFSET_VALUE_VERSION - 1) return undefined;
  const committedLeaderEpoch = reader.i32();
  const metadata = isFlexible
    ? utf8Decode(reader.bytes(readUnsignedVarint(reader) - 1))
    : (readString(reader) ?? "");
  const commitTimestampMs = reader.i64();
  const tagged = isFlexible ? readTaggedFields(reader) : { topicId: null };
  return { committedOffset, committedLeaderEpoch, metadata, commitTimestampMs, ...tagged };
}

function readTaggedFields(reader: ByteReader): Pick<OffsetValue, "topicId" | "retentionMs"> {
  const fields: { topicId: string | null; retentionMs?: number } = { topicId: null };
  for (let left = readUnsignedVarint(reader); left > 0 && !reader.failed; left--) {
    const tag = readUnsignedVarint(reader);
    const field = reader.bytes(readUnsignedVarint(reader));
    if (tag === TOPIC_ID_TAG && field.length === TOPIC_ID_BYTES) {
      fields.topicId = hexOf(field);
    } else if (tag === RETENTION_TAG && field.length === RETENTION_BYTES) {
      fields.retentionMs = new ByteReader(field, "big").i64();
    }
  }
  return fields;
}

function encodeGroup(value: GroupValue): Uint8Array {
  const writer = new ByteWriter("big");
  writer.i16(GROUP_VALUE_VERSION);
  writeString(writer, value.protocolType);
  writer.i32(value.generation);
  writeString(writer, value.protocolName);
  writeString(writer, value.leader);
  writer.i64(value.stateTimestampMs);
  writer.i32(value.members.length);
  for (const member of value.members) {
    writeString(writer, member.memberId);
    writeString(writer, member.groupInstanceId);
    writeString(writer, member.clientId);
    writeString(writer, member.clientHost);
    writer.i32(member.rebalanceTimeoutMs);
    writer.i32(member.sessionTimeoutMs);
    writeBytes(writer, member.subscription);
    writeBytes(writer, member.assignment);
  }
  return writer.take();
}

function decodeGroup(reader: ByteReader, version: number): GroupValue | undefined {
  if (version !== GROUP_VALUE_VERSION) return undefined;
  const protocolType = readString(reader) ?? "";
  const generation = reader.i32();
  const protocolName = readString(reader);
  const leader = readString(reader);
  const stateTimestampMs = reader.i64();
  const members: GroupValueMember[] = [];
  for (let left = reader.i32(); left > 0 && !reader.failed; left--) {
    members.push(decodeMember(reader));
  }
  return { protocolType, generation, protocolName, leader, stateTimestampMs, members };
}

function decodeMember(reader: ByteReader): GroupValueMember {
  const memberId = readString(reader) ?? "";
  const groupInstanceId = readString(reader);
  const clientId = readString(reader) ?? "";
  return {
    memberId,
    groupInstanceId,
    clientId,
    clientHost: readString(reader) ?? "",
    rebalanceTimeoutMs: reader.i32(),
    sessionTimeoutMs: reader.i32(),
    subscription: readBytes(reader),
    assignment: readBytes(reader),
  };
}

function writeString(writer: ByteWriter, text: string | null): void {
  if (text === null) return writer.i16(-1);
  const bytes = utf8Encode(text);
  writer.i16(bytes.length);
  writer.bytes(bytes);
}

function readString(reader: ByteReader): string | null {
  const length = reader.i16();
  return length === -1 ? null : utf8Decode(reader.bytes(length));
}

function writeBytes(writer: ByteWriter, bytes: Uint8Array): void {
  writer.i32(bytes.length);
  writer.bytes(bytes);
}

/** Copied, so that a group does not keep a whole batch in memory. */
function readBytes(reader: ByteReader): Uint8Array {
  return copyBytes(reader.bytes(reader.i32()));
}
