import { NO_NODE } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { asV2, confChangesToString, decodeConfChange } from "./membership/confChange.ts";
import { LOCAL_APPEND_THREAD, LOCAL_APPLY_THREAD } from "./message.ts";
import type { ConfState, Entry, HardState, Message, Snapshot } from "./message.ts";
import type { ReadState, Ready, SoftState } from "./ready.ts";
import type { Role } from "./role.ts";

/**
 * etcd's text formats, used in transcripts, traces and the UI. As in etcd, IDs in messages are hexadecimal.
 */

/** Formats a command. The default is a quoted string. */
export type DataFormatter = (data: Uint8Array) => string;

const ROLE_TEXT: Readonly<Record<Role, string>> = {
  follower: "StateFollower",
  preCandidate: "StatePreCandidate",
  candidate: "StateCandidate",
  leader: "StateLeader",
};

/** Returns etcd's name for a role, such as "StateLeader". */
export const describeRole = (role: Role): string => ROLE_TEXT[role];

const ESCAPES: Readonly<Record<string, string>> = {
  "\x07": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\v": "\\v",
  "\\": "\\\\",
  '"': '\\"',
};

/** Formats bytes as a quoted string, escaping everything except printable ASCII as Go does. */
export function quoteBytes(data: Uint8Array): string {
  let text = '"';
  for (const byte of data) {
    const char = String.fromCharCode(byte);
    const isPrintable = byte >= 0x20 && byte < 0x7f;
    text += ESCAPES[char] ?? (isPrintable ? char : `\\x${byte.toString(16).padStart(2, "0")}`);
  }
  return `${text}"`;
}

/** Formats a hard state as etcd does: "Term:2 Vote:1 Commit:5". The vote is omitted if there is none. */
export function describeHardState(state: HardState): string {
  const vote = state.vote === 0 ? "" : ` Vote:${state.vote}`;
  return `Term:${state.term}${vote} Commit:${state.commit}`;
}

/** Formats a soft state as etcd does: "Lead:1 State:StateLeader". */
export function describeSoftState(state: SoftState): string {
  return `Lead:${state.lead} State:${describeRole(state.role)}`;
}

/** Formats read states as Go prints the slice, with contexts as decimal bytes. */
const describeReadStates = (states: readonly ReadState[]): string =>
  `[${states.map((each) => `{${each.index} [${each.requestContext.join(" ")}]}`).join(" ")}]`;

/** Formats a configuration as etcd does: "Voters:[1 2 3] VotersOutgoing:[] Learners:[] ...". */
export function describeConfState(state: ConfState): string {
  const list = (ids: readonly NodeId[]): string => `[${ids.join(" ")}]`;
  return (
    `Voters:${list(state.voters)} VotersOutgoing:${list(state.votersOutgoing)} ` +
    `Learners:${list(state.learners)} LearnersNext:${list(state.learnersNext)} ` +
    `AutoLeave:${state.autoLeave}`
  );
}

/** Formats a snapshot's index, term and configuration as etcd does, without its data. */
export function describeSnapshot(snapshot: Snapshot): string {
  const { index, term, confState } = snapshot.metadata;
  return `Index:${index} Term:${term} ConfState:${describeConfState(confState)}`;
}

/** Formats an entry as etcd does: `2/5 EntryNormal "data"` for term 2 and index 5. */
export function describeEntry(entry: Entry, format: DataFormatter = quoteBytes): string {
  const data = entry.type === "EntryNormal" ? format(entry.data) : describeChanges(entry);
  return `${entry.term}/${entry.index} ${entry.type}${data === "" ? "" : ` ${data}`}`;
}

/** The steps of a membership change, such as `v1 l2 r3 u4`, or the decoding error. */
function describeChanges(entry: Entry): string {
  const change = decodeConfChange(entry);
  return "error" in change ? change.error : confChangesToString(asV2(change).changes);
}

/** Formats one entry per line, each ending with a newline. */
export function describeEntries(entries: readonly Entry[], format?: DataFormatter): string {
  return entries.map((entry) => `${describeEntry(entry, format)}\n`).join("");
}

function describeNode(id: NodeId): string {
  if (id === NO_NODE) return "None";
  if (id === LOCAL_APPEND_THREAD) return "AppendThread";
  return id === LOCAL_APPLY_THREAD ? "ApplyThread" : id.toString(16);
}

/** Formats a message. The result spans several lines if it has multiple entries, a snapshot or responses. */
export function describeMessage(m: Message, format?: DataFormatter, indent = ""): string {
  let text =
    `${indent}${describeNode(m.from)}->${describeNode(m.to)} ${m.type} ` +
    `Term:${m.term} Log:${m.logTerm}/${m.index}`;
  if (m.reject) text += ` Rejected (Hint: ${m.rejectHint})`;
  if (m.commit !== 0) text += ` Commit:${m.commit}`;
  if (m.vote !== 0) text += ` Vote:${m.vote}`;
  if (m.entries.length === 1) {
    text += ` Entries:[${describeEntry(m.entries[0]!, format)}]`;
  } else if (m.entries.length > 1) {
    const lines = m.entries.map((entry) => `\n${indent}  ${describeEntry(entry, format)}`);
    text += ` Entries:[${lines.join("")}\n${indent}]`;
  }
  if (m.snapshot !== null) text += `\n${indent}  Snapshot: ${describeSnapshot(m.snapshot)}`;
  if (m.responses.length > 0) {
    const lines = m.responses.map((r) => `\n${describeMessage(r, format, `${indent}  `)}`);
    text += ` Responses:[${lines.join("")}\n${indent}]`;
  }
  return text;
}

/** Formats a Ready over several lines, listing `messages` before `persistedMessages`. */
export function describeReady(ready: Ready, format?: DataFormatter): string {
  let text = "";
  if (ready.softState !== null) text += `${describeSoftState(ready.softState)}\n`;
  if (ready.hardState !== null) text += `HardState ${describeHardState(ready.hardState)}\n`;
  if (ready.readStates.length > 0) text += `ReadStates ${describeReadStates(ready.readStates)}\n`;
  if (ready.entries.length > 0) text += `Entries:\n${describeEntries(ready.entries, format)}`;
  if (ready.snapshot !== null) text += `Snapshot ${describeSnapshot(ready.snapshot)}\n`;
  if (ready.committedEntries.length > 0) {
    text += `CommittedEntries:\n${describeEntries(ready.committedEntries, format)}`;
  }
  const messages = ready.messages.concat(ready.persistedMessages);
  if (messages.length > 0) {
    text += `Messages:\n${messages.map((m) => `${describeMessage(m, format)}\n`).join("")}`;
  }
  return text === "" ? "<empty Ready>" : `Ready MustSync=${ready.mustSync}:\n${text}`;
}
