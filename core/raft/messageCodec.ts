/**
 * The binary encoding of a `Message`. Brokers use the same schema without the fields that they do not need.
 * This is the only module of the Raft core that uses `wire`, and only its generic schema codec.
 */
import { ByteWriter } from "../base/bytes.ts";
import { StructCodec } from "../wire/codec.ts";
import { FrameReader } from "../wire/frameReader.ts";
import { bool, bytes, int64, list, nullable, string, struct, tagged } from "../wire/schema.ts";
import type { Layout, Values } from "../wire/schema.ts";
import { NO_MESSAGES } from "./message.ts";
import type { Entry, Message } from "./message.ts";
import { isCount, messageProblem, notCount } from "./wellFormed.ts";

/** The first byte. No UTF-8 text contains it, so JSON that is sent by mistake is recognized. */
const FORMAT = 0xf8;

/** A field that is not encoded if the value omits it. */
const optional = (tag: number, field: Layout): Layout => ({ ...field, tag, defaultValue: null });

export const ENTRY_FIELDS: Readonly<Record<keyof Entry, Layout>> = {
  term: int64,
  index: int64,
  type: string,
  data: bytes,
  context: optional(0, bytes),
};

const nodes = list(int64);
const snapshot = struct({
  metadata: struct({
    confState: struct({
      voters: nodes,
      learners: nodes,
      votersOutgoing: nodes,
      learnersNext: nodes,
      autoLeave: bool,
    }),
    index: int64,
    term: int64,
  }),
  data: bytes,
});

/** In the order of `message()`. `responses` is omitted, because it never leaves a node. */
export const MESSAGE_FIELDS: Readonly<Record<Exclude<keyof Message, "responses">, Layout>> = {
  type: string,
  to: int64,
  from: int64,
  term: int64,
  logTerm: int64,
  index: int64,
  entries: list(struct(ENTRY_FIELDS)),
  commit: int64,
  vote: int64,
  snapshot: tagged(0, snapshot),
  reject: bool,
  rejectHint: int64,
  context: nullable(bytes),
  priority: optional(1, int64),
  commitTerm: optional(2, int64),
  requestSnapshot: optional(3, int64),
};

const CODEC = new StructCodec(MESSAGE_FIELDS, { version: 0, isFlexible: true });

/** Estimates of the sizes without any data, which spare the writer from growing. */
const HEAD_BYTES = 128;
const ENTRY_BYTES = 32;

/** Why bytes are not a message. */
export interface MessageDecodeError {
  readonly error: string;
}

/**
 * Encodes a message for another node. The result has no size prefix or checksum; the transport adds those.
 *
 * @throws TypeError if the message is malformed, or is addressed to a storage thread.
 */
export function encodeMessage(message: Message): Uint8Array {
  const problem = peerMessageProblem(message);
  if (problem !== null) throw new TypeError(`Cannot encode the Raft message: ${problem}.`);
  const { priority = null, commitTerm = null, requestSnapshot = null } = message;
  // A spread is several times slower, and a message can have thousands of entries.
  const entries = message.entries.map(({ term, index, type, data, context = null }) => {
    return { term, index, type, data, context };
  });
  const values = { ...message, entries, priority, commitTerm, requestSnapshot };
  const sizeBytes = entries.reduce((sum, { data }) => sum + ENTRY_BYTES + data.length, HEAD_BYTES);
  const writer = new ByteWriter("big", sizeBytes);
  writer.u8(FORMAT);
  // The cast is needed because interfaces have no index signature.
  CODEC.write(writer, values as unknown as Values);
  return writer.take();
}

/**
 * Decodes the result of `encodeMessage`, or returns the reason why the bytes are not a valid message. The
 * message's byte arrays are views into `encoded`, which must not be modified afterward.
 */
export function decodeMessage(encoded: Uint8Array): Message | MessageDecodeError {
  if (!(encoded instanceof Uint8Array)) return malformed("the input must be a Uint8Array");
  const reader = new FrameReader(encoded);
  if (reader.u8() !== FORMAT) {
    return malformed("the input does not start with 0xf8, so it was not written by encodeMessage");
  }
  const values = CODEC.read(reader);
  if (reader.failed) {
    const { path, offset, message } = reader.malformed();
    return malformed(`${path} at byte ${offset}: ${message}`);
  }
  if (reader.remaining > 0) return malformed(`${reader.remaining} trailing bytes`);
  const message = messageOf(values);
  const problem = peerMessageProblem(message);
  return problem === null ? message : malformed(problem);
}

const malformed = (problem: string): MessageDecodeError => ({
  error: `Malformed Raft message: ${problem}.`,
});

function peerMessageProblem(message: Message): string | null {
  const problem = messageProblem(message);
  if (problem !== null) return problem;
  if (message.type.startsWith("MsgStorage")) return `a ${message.type} must not leave its node`;
  if (!isCount(message.from)) return notCount("from", message.from);
  return isCount(message.to) ? null : notCount("to", message.to);
}

/** The codec returns null for an absent field, whereas `Message` and `Entry` omit it. */
function messageOf({ priority, commitTerm, requestSnapshot, ...fields }: Values): Message {
  const entries = (fields["entries"] as readonly Values[]).map(
    ({ term, index, type, data, context }) =>
      context === null ? { term, index, type, data } : { term, index, type, data, context },
  );
  return {
    ...fields,
    entries,
    responses: NO_MESSAGES,
    ...(priority !== null && { priority }),
    ...(commitTerm !== null && { commitTerm }),
    ...(requestSnapshot !== null && { requestSnapshot }),
  } as unknown as Message;
}
