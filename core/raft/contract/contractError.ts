import { InvariantError } from "../../base/assert.ts";

/**
 * Every rule that a host can violate, with its error message and fix. Details are appended in parentheses,
 * using the wording of the corresponding check in this Raft, etcd or raft-rs where one exists.
 */
const RULES = {
  // One Ready at a time.
  "ready-taken-twice":
    "The previous Ready is still open: process and advance it before taking the next one.",
  "no-open-ready": "There is no open Ready to advance: take one first, and advance it only once.",
  "ready-altered": "This is not the Ready that was taken: pass the same object, unmodified.",
  "wrong-mode": "This call is not available in the configured mode: see the storageWrites option.",
  // Store first.
  "entries-not-stored":
    "Storage does not contain the entries of this Ready: store them before reporting the " +
    "Ready as done, or a crash may lose entries that this node has acknowledged.",
  "snapshot-not-stored":
    "Storage does not contain the snapshot of this Ready: store it before reporting the Ready " +
    "as done.",
  "hard-state-not-stored":
    "Storage does not contain the term and vote of this Ready: store them before reporting " +
    "the Ready as done, or this node may vote twice in a term after a crash.",
  "hard-state-went-back":
    "The stored hard state regressed: term and commit index never decrease, and a vote is " +
    "final within its term. Store hard states in the order of their Readys.",
  "counted-before-durable":
    "The write of this Ready is not durable yet: report it as done only after the disk has " +
    "synced it.",
  "durable-out-of-order":
    "Readys become durable in order: report only Readys that were written, and never go back to " +
    "an earlier one.",
  // Then send.
  "sent-before-durable":
    "This message acknowledges state that is not durable yet: send it only after the write of " +
    "its Ready is durable.",
  "message-invented":
    "This message is not part of any Ready: send the message objects of the Ready, " +
    "unmodified.",
  "response-out-of-order":
    "An earlier response of this thread is missing: process messages and deliver their " +
    "responses in order.",
  "response-twice": "This response was already delivered: deliver each response once.",
  "response-invented":
    "This response is not part of any storage message: deliver the response objects, " +
    "unmodified.",
  // Then apply.
  "applied-out-of-order":
    "This entry is not the next one to apply: apply each committed entry once, in order.",
  "applied-before-durable":
    "This entry's Ready is not durable yet: wait before applying the entry, or the state " +
    "machine may be ahead of the log after a crash.",
  "committed-not-applied":
    "Some entries were reported as applied but were skipped: apply all committed entries " +
    "first.",
  "applied-out-of-range":
    "The applied index must neither decrease nor exceed the committed entries returned so " +
    "far: report the last entry that the state machine has applied.",
  "conf-change-not-applied":
    "A committed membership change was skipped: call applyConfChange for each one, with node " +
    "IDs set to 0 to reject it.",
  "conf-change-out-of-order":
    "This is not the next committed membership change: pass each one to applyConfChange once, " +
    "in order.",
  "conf-change-illegal":
    "This membership change is illegal in the current configuration: reject it by setting its " +
    "node IDs to 0.",
  "joined-wrong": "This node joined its group with the wrong initial membership.",
  // Calls to the node.
  "moved-while-ready-open":
    "The node was called while a Ready was open: queue inputs until the Ready is advanced.",
  "proposal-on-non-leader":
    "In strict mode only a leader accepts proposals: send them to the leader.",
  "empty-proposal": "A proposal must contain at least one entry.",
  "config-invalid": "The configuration is invalid.",
  // Contents of Storage.
  "commit-beyond-log":
    "The stored hard state commits entries that are not stored: store entries together with " +
    "their hard state or before it.",
  "log-gap":
    "Entries are missing between the stored log and the new entries: store the entries of " +
    "every Ready, in order.",
  "storage-out-of-bound":
    "The index is beyond the stored log: read only stored entries, and compact only applied " +
    "ones.",
  "storage-contradicts-itself":
    "Storage is inconsistent: load all of its contents from the same state.",
  "log-lost":
    "This node has lost entries that it had acknowledged: sync before reporting a write as " +
    "done, and never restart a node with an empty disk under the same ID.",
  "committed-conflict":
    "A committed entry differs between nodes, so a disk has lost or altered entries: keep all " +
    "disks to find out which one.",
  // Bugs in Raft itself.
  internal: "Raft violated one of its own invariants. This is a bug in Raft, not in the host.",
} as const;

/**
 * The stable ID of a rule that a host must follow, which a test can compare.
 *
 * @useDeclaredType
 */
export type ContractRule = keyof typeof RULES;

/** Maps the messages of Raft's own assertions to rules. The first match wins. */
const RULE_BY_MESSAGE: readonly (readonly [RegExp, ContractRule])[] = [
  [/A node that joins must start/, "joined-wrong"],
  [/^two accepted Ready/, "ready-taken-twice"],
  [/^advance without an open/, "no-open-ready"],
  [/^advance with a Ready other/, "ready-altered"],
  [/^advance without storing the snapshot/, "snapshot-not-stored"],
  [/^advance without storing/, "entries-not-stored"],
  [/must not be called when|is for storage writes/, "wrong-mode"],
  [/^onPersistReady/, "durable-out-of-order"],
  [/^applied\(/, "applied-out-of-range"],
  [/ state\.commit /, "commit-beyond-log"],
  [/^tocommit/, "log-lost"],
  [/conflict with committed|^after\(/, "committed-conflict"],
  [/stepped empty MsgProp/, "empty-proposal"],
  [/^missing log entry/, "log-gap"],
  [/out of bound lastindex/, "storage-out-of-bound"],
  [
    /from storage|unable to restore|unexpected error|error scanning|^slice/,
    "storage-contradicts-itself",
  ],
];

/** Thrown when a host violates a rule. Unless `onBreach` was given, the node must not be used afterward. */
export class ContractError extends InvariantError {
  /** The violated rule. Compare this instead of the message. */
  readonly rule: ContractRule;
  /** The call that detected the violation, such as "advance(Ready 7)". */
  readonly step: string;

  /** Builds the message from the rule's text, the `detail` (which may be empty) and the call in `step`. */
  constructor(rule: ContractRule, step: string, detail: string, cause?: InvariantError) {
    const known = detail === "" ? "" : ` (${detail})`;
    super(`${RULES[rule]}${known} Rule ${rule}, at ${step}.`, { cause });
    this.rule = rule;
    this.step = step;
  }
}

/** Converts a failed Raft or Storage assertion to a ContractError. Other errors are returned unchanged. */
export function explain(error: unknown, step: string, otherwise: ContractRule): unknown {
  if (!(error instanceof InvariantError) || error instanceof ContractError) return error;
  const rule = RULE_BY_MESSAGE.find(([words]) => words.test(error.message))?.[1] ?? otherwise;
  return new ContractError(rule, step, error.message, error);
}
