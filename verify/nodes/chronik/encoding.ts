/** Converts Raft's messages and storage to and from the JSON of the node protocol. */
import {
  confStateOf,
  decodeMessage,
  encodeMessage,
  index,
  MemoryStorage,
  NO_LIMIT_BYTES,
} from "@chronik/core/raft";
import type {
  Entry,
  HardState,
  Message,
  MessageType,
  NodeId,
  SnapshotMetadata,
  Term,
} from "@chronik/core/raft";

export interface LogEntry {
  readonly term: Term;
  readonly op: unknown;
}

export interface Disk {
  readonly hardState?: HardState | null;
  readonly snapshot?: { readonly metadata: SnapshotMetadata; readonly kv: unknown };
  readonly log?: readonly LogEntry[];
}

/** The message types that the page can draw. */
const DRAWN_TYPES: Partial<Record<MessageType, string>> = {
  MsgVote: "request_vote",
  MsgVoteResp: "request_vote_res",
  MsgPreVote: "pre_vote",
  MsgPreVoteResp: "pre_vote_res",
  MsgApp: "append_entries",
  MsgAppResp: "append_entries_res",
  MsgHeartbeat: "heartbeat",
  MsgHeartbeatResp: "heartbeat_res",
  MsgSnap: "install_snapshot",
};

/** Null becomes no bytes, which is how Raft represents a no-op. */
export function toBytes(value: unknown): Uint8Array {
  return Buffer.from(value === null ? "" : JSON.stringify(value));
}

export function fromBytes(bytes: Uint8Array): unknown {
  return bytes.length === 0 ? null : JSON.parse(Buffer.from(bytes).toString());
}

/** The receiver reads only `encoded`; the other fields are for the page's captions. */
export function bodyOf(message: Message): object {
  const { type, term, reject, entries } = message;
  return {
    type: DRAWN_TYPES[type] ?? type,
    term,
    ...((type === "MsgVoteResp" || type === "MsgPreVoteResp") && { vote_granted: !reject }),
    ...(type === "MsgApp" && {
      prev_log_index: message.index,
      entries: entries.map((entry) => entry.term),
    }),
    ...(type === "MsgAppResp" && { success: !reject }),
    encoded: Buffer.from(encodeMessage(message)).toString("base64"),
  };
}

export function messageOf(encoded: string): Message {
  const message = decodeMessage(Buffer.from(encoded, "base64"));
  if ("error" in message) throw new Error(message.error);
  return message;
}

export function logOf(storage: MemoryStorage): LogEntry[] {
  const entries = storage.entries(
    storage.firstIndex(),
    index(storage.lastIndex() + 1),
    NO_LIMIT_BYTES,
  );
  // An empty log is "unavailable".
  return typeof entries === "string"
    ? []
    : entries.map(({ term, data }) => ({ term, op: fromBytes(data) }));
}

export function diskOf(storage: MemoryStorage): Disk {
  const { metadata, data } = storage.snapshot();
  const { hardState } = storage.initialState();
  return { hardState, snapshot: { metadata, kv: fromBytes(data) }, log: logOf(storage) };
}

export function storageOf(
  { hardState, snapshot, log = [] }: Disk,
  voters: readonly NodeId[],
): MemoryStorage {
  const storage = new MemoryStorage(confStateOf(voters));
  if (snapshot) storage.applySnapshot({ metadata: snapshot.metadata, data: toBytes(snapshot.kv) });
  if (hardState) storage.setHardState(hardState);
  const first = storage.firstIndex();
  storage.append(
    log.map(({ term, op }, at): Entry => ({
      type: "EntryNormal",
      term,
      index: index(first + at),
      data: toBytes(op),
    })),
  );
  return storage;
}
