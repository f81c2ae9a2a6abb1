import { assert } from "../../base/assert.ts";
import { joinBytes, pooledCopy } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import { GatheringWriter } from "../../base/gatheringWriter.ts";
import type { Message as RaftMessage } from "../../raft/message.ts";
import { messageProblem } from "../../raft/wellFormed.ts";
import { StructCodec } from "../../wire/codec.ts";
import { FrameReader } from "../../wire/frameReader.ts";
import type { Request, Response } from "../../wire/index.ts";
import { int32, int64 } from "../../wire/schema.ts";
import type { Table, Values } from "../../wire/schema.ts";
import type { PeerMessage } from "../io.ts";
import { DISK_STAMP, PEER_APIS, RAFT_MESSAGE } from "./peerTables.ts";

/** A frame has a four-byte size, a four-byte CRC-32C of the payload, and the payload. */
export const PEER_HEAD_BYTES = 8;

type Kind = PeerMessage["kind"];

/** The schema of one inter-broker message: the header shared by its kind, and its own body. */
interface Form {
  readonly kind: Kind;
  readonly api: string;
  readonly head: Table;
  readonly body: Table;
}

const stamp = DISK_STAMP;
const HEADS: { readonly [Each in Kind]: Table } = {
  raft: {
    group: int32,
    generation: int32,
    toGeneration: int32,
    logEndOffset: int64,
    joins: int32,
    stamp,
  },
  request: { correlationId: int64, generation: int32, stamp },
  response: { correlationId: int64, stamp },
};

/** A message starts with its index in this list. */
export const FORMS: readonly Form[] = [
  { kind: "raft", api: "", head: HEADS.raft, body: RAFT_MESSAGE },
  ...Object.entries(PEER_APIS).flatMap(([api, { request, response }]): Form[] => [
    { kind: "request", api, head: HEADS.request, body: request },
    { kind: "response", api, head: HEADS.response, body: response },
  ]),
];

/**
 * Identifies the encoding of peer messages, which releases since 0.6.0 only extend. Brokers with different
 * values cannot decode each other's messages, so a transport should compare them when it connects.
 */
export const PEER_FORMAT: string = "f27be777";

const VERSION = { version: 0, isFlexible: true };
const CODECS = FORMS.map(({ kind, api, head, body }, number) => ({
  kind,
  api,
  number,
  head: new StructCodec(head, VERSION, true, { kind }),
  body: new StructCodec(body, VERSION, true, kind === "raft" ? {} : { api }),
}));
const CODECS_BY_NAME = new Map(CODECS.map((codec) => [`${codec.kind} ${codec.api}`, codec]));
/** Shared by all messages, because allocating a buffer costs more than encoding a short one. */
const writer = new GatheringWriter("big");

/**
 * Encodes the message of a `send` output as one frame. The frame has a checksum and starts with its size, so
 * `FrameSplitter` from `/wire` can split a stream of them. The transport must identify the sender.
 */
export function encodePeerMessage(message: PeerMessage): Uint8Array {
  return joinBytes(encodePeerMessageParts(message));
}

/** The frame of `encodePeerMessage` in consecutive parts, which saves copying records. Do not modify them. */
export function encodePeerMessageParts(message: PeerMessage): readonly Uint8Array[] {
  const body = bodyOf(message);
  const api = "api" in body ? body.api : "";
  const codec = CODECS_BY_NAME.get(`${message.kind} ${api}`);
  assert(codec !== undefined, `${message.kind} ${api} is not an inter-broker message`);
  writer.clear();
  writer.i64(0);
  writer.u8(codec.number);
  // The cast is needed because interfaces have no index signature.
  codec.head.write(writer, message as unknown as Values);
  const values = body as unknown as Values;
  codec.body.write(
    writer,
    hasOptionalFields(values) ? { ...codec.body.defaults, ...values } : values,
  );
  const parts = writer.takeParts(pooledCopy(writer.peek()));
  sealPeerFrame(parts[0], parts.slice(1));
  return parts;
}

/** The result of `decodePeerMessage`. */
export type PeerMessageDecoded =
  | { readonly ok: true; readonly message: PeerMessage }
  /** `reason` is a complete sentence. */
  | { readonly ok: false; readonly reason: string };

/**
 * Decodes one complete frame from `encodePeerMessage`, including its size prefix, and never throws. The message
 * has views into the frame, which must not be modified afterward.
 */
export function decodePeerMessage(frame: Uint8Array): PeerMessageDecoded {
  if (!hasValidChecksum(frame)) return rejected("The frame's checksum does not match.");
  const reader = new FrameReader(frame);
  reader.skip(PEER_HEAD_BYTES);
  const number = reader.u8();
  const codec = CODECS[number];
  if (codec === undefined) return rejected(`Unknown message type ${number}.`);
  const { kind, api } = codec;
  const message = codec.head.read(reader);
  const body = reader.failed ? {} : codec.body.read(reader);
  if (!reader.failed && reader.remaining > 0) reader.reject(`${reader.remaining} trailing bytes`);
  if (reader.failed) {
    const { path, message: problem } = reader.malformed();
    return rejected(`In ${kind} ${api}${path}: ${problem}.`);
  }
  if (kind === "raft") {
    if (body["commitTerm"] === null) delete body["commitTerm"];
    if (message["joins"] === 0) delete message["joins"];
    // `responses` is used only within a node.
    body["responses"] = [];
    const problem = messageProblem(body as unknown as RaftMessage);
    if (problem !== null) return rejected(`Malformed Raft message field: ${problem}.`);
  }
  if (message["stamp"] === null) delete message["stamp"];
  else
    for (const mark of (message["stamp"] as Values)["marks"] as Values[])
      if (mark["starts"] === null) delete mark["starts"];
  message[kind === "raft" ? "message" : kind] = hasOptionalFields(body) ? withoutNulls(body) : body;
  return { ok: true, message: message as unknown as PeerMessage };
}

const rejected = (reason: string): PeerMessageDecoded => ({ ok: false, reason });

/** Writes the size and checksum into the space reserved at the start of the first part, and returns that part. */
export function sealPeerFrame(first: Uint8Array, others: readonly Uint8Array[] = []): Uint8Array {
  let sizeBytes = first.length;
  let checksum = crc32c(first, PEER_HEAD_BYTES);
  for (const part of others) {
    sizeBytes += part.length;
    checksum = crc32c(part, 0, part.length, checksum);
  }
  const view = new DataView(first.buffer, first.byteOffset, first.length);
  view.setInt32(0, sizeBytes - 4);
  view.setUint32(4, checksum);
  return first;
}

export function hasValidChecksum(frame: Uint8Array): boolean {
  if (frame.length < PEER_HEAD_BYTES) return false;
  const view = new DataView(frame.buffer, frame.byteOffset, frame.length);
  return view.getUint32(4) === crc32c(frame, PEER_HEAD_BYTES);
}

function bodyOf(message: PeerMessage): RaftMessage | Request | Response {
  switch (message.kind) {
    case "raft":
      return message.message;
    case "request":
      return message.request;
    case "response":
      return message.response;
  }
}

const hasOptionalFields = ({ api }: Values): boolean =>
  api === "brokerHeartbeat" || api === "join" || api === "copyRecords";

const withoutNulls = (values: Values): Values =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== null));
