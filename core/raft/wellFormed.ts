import { isLocalThread, MESSAGE_TYPES } from "./message.ts";
import type { ConfState, Entry, Message, MessageType, Snapshot } from "./message.ts";

/*
 * Message validation, shared by `step` and the codecs. It keeps invalid values such as NaN, which fails every
 * comparison, out of a node's state. Valid messages cause no allocation.
 */

const TYPES: ReadonlySet<string> = new Set(MESSAGE_TYPES);

/**
 * Messages without a term: forwarded requests, which the leader handles like local ones, and local
 * messages.
 */
const WITHOUT_TERM: ReadonlySet<MessageType> = new Set<MessageType>([
  "MsgProp",
  "MsgReadIndex",
  "MsgTransferLeader",
  "MsgForgetLeader",
  "MsgHup",
  "MsgBeat",
  "MsgUnreachable",
  "MsgSnapStatus",
  "MsgCheckQuorum",
  "MsgStorageAppend",
  "MsgStorageAppendResp",
  "MsgStorageApply",
  "MsgStorageApplyResp",
]);

/** Describes the first malformed field, such as "term must be ..., not NaN"; null if there is none. */
export function messageProblem(m: Message): string | null {
  if (!isObject(m)) return mustBe("the message", "an object", m);
  if (!TYPES.has(m.type)) return mustBe("type", 'a message type such as "MsgApp"', m.type);
  if (!isCount(m.term)) return notCount("term", m.term);
  if (!isCount(m.from) && !isLocalThread(m.from)) return notCount("from", m.from);
  if (!isCount(m.logTerm)) return notCount("logTerm", m.logTerm);
  if (!isCount(m.index)) return notCount("index", m.index);
  if (!isCount(m.commit)) return notCount("commit", m.commit);
  if (!isCount(m.vote)) return notCount("vote", m.vote);
  if (!isCount(m.rejectHint)) return notCount("rejectHint", m.rejectHint);
  if (typeof m.reject !== "boolean") return mustBe("reject", "a boolean", m.reject);
  if (m.context !== null && !isBytes(m.context)) return notBytes("context", m.context);
  if (m.term === 0 && !WITHOUT_TERM.has(m.type) && !isLocalThread(m.from)) {
    return mustBe("term", `at least 1 in a ${m.type}`, m.term);
  }
  const problem = entriesProblem(m.entries, m.type === "MsgApp" ? m.index + 1 : null);
  if (problem !== null) return problem;
  if (m.type === "MsgProp" && m.entries.length === 0)
    return "entries must not be empty in a MsgProp";
  if (m.priority !== undefined && !Number.isSafeInteger(m.priority)) {
    return mustBe("priority", "an integer", m.priority);
  }
  if (m.commitTerm !== undefined && !isCount(m.commitTerm)) {
    return notCount("commitTerm", m.commitTerm);
  }
  if (m.requestSnapshot !== undefined && !isCount(m.requestSnapshot)) {
    return notCount("requestSnapshot", m.requestSnapshot);
  }
  if (m.type === "MsgSnap") return snapshotProblem(m.snapshot);
  // The append thread echoes the snapshot in its response.
  if (m.snapshot === null || m.type === "MsgStorageAppendResp") return null;
  return mustBe("snapshot", `null in a ${m.type}`, m.snapshot);
}

/** Unless `firstIndex` is null, the entries must be consecutive from that index. */
export function entriesProblem(
  entries: readonly Entry[],
  firstIndex: number | null,
): string | null {
  if (!Array.isArray(entries)) return mustBe("entries", "an array", entries);
  for (let i = 0; i < entries.length; i++) {
    const problem = entryProblem(entries[i], firstIndex === null ? null : firstIndex + i);
    if (problem !== null) return `entries[${i}]${problem}`;
  }
  return null;
}

function entryProblem(entry: Entry, expectedIndex: number | null): string | null {
  if (!isObject(entry)) return mustBe("", "an object", entry);
  const { term, index, type, data, context } = entry;
  if (!isCount(term)) return notCount(".term", term);
  if (!isCount(index)) return notCount(".index", index);
  if (expectedIndex !== null && index !== expectedIndex) {
    return mustBe(".index", `${expectedIndex}`, index);
  }
  if (type !== "EntryNormal" && type !== "EntryConfChange" && type !== "EntryConfChangeV2") {
    return mustBe(".type", 'an entry type such as "EntryNormal"', type);
  }
  if (!isBytes(data)) return notBytes(".data", data);
  return context === undefined || isBytes(context) ? null : notBytes(".context", context);
}

export function snapshotProblem(snapshot: Snapshot | null): string | null {
  if (!isObject(snapshot)) return mustBe("snapshot", "an object", snapshot);
  const { metadata, data } = snapshot;
  if (!isObject(metadata)) return mustBe("snapshot.metadata", "an object", metadata);
  if (!isCount(metadata.index)) return notCount("snapshot.metadata.index", metadata.index);
  if (!isCount(metadata.term)) return notCount("snapshot.metadata.term", metadata.term);
  if (!isBytes(data)) return notBytes("snapshot.data", data);
  return confStateProblem("snapshot.metadata.confState", metadata.confState);
}

function confStateProblem(name: string, confState: ConfState): string | null {
  if (!isObject(confState)) return mustBe(name, "an object", confState);
  for (const list of ["voters", "learners", "votersOutgoing", "learnersNext"] as const) {
    const ids = confState[list];
    if (!Array.isArray(ids)) return mustBe(`${name}.${list}`, "an array", ids);
    const at = ids.findIndex((id) => !isCount(id) || id === 0);
    if (at >= 0) return mustBe(`${name}.${list}[${at}]`, "a positive integer below 2^52", ids[at]);
  }
  const { autoLeave } = confState;
  return typeof autoLeave === "boolean"
    ? null
    : mustBe(`${name}.autoLeave`, "a boolean", autoLeave);
}

/** Far below 2^53, so that terms and indexes can still be incremented. */
const LIMIT = 2 ** 52;
export const isCount = (value: number): boolean =>
  typeof value === "number" &&
  // Fast path for the common case of 32-bit integers.
  (value >>> 0 === value || (Number.isInteger(value) && value >= 0 && value < LIMIT));

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

const isBytes = (value: unknown): boolean => value instanceof Uint8Array;

export const notCount = (name: string, value: unknown): string =>
  mustBe(name, "a non-negative integer below 2^52", value);

/** JSON turns a Uint8Array into a plain object, which is the usual cause. */
function notBytes(name: string, value: unknown): string {
  const hint = isObject(value) ? " (JSON does not preserve bytes; use encodeMessage)" : "";
  return mustBe(name, "a Uint8Array", value) + hint;
}

function mustBe(name: string, expected: string, value: unknown): string {
  return `${name} must be ${expected}, not ${show(value)}`;
}

function show(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value.slice(0, 40));
  if (typeof value === "bigint") return `${value}n`;
  if (isObject(value)) return Array.isArray(value) ? "an array" : "an object";
  return String(value);
}
