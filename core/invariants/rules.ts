import type { Invariant, Rule } from "./checker.ts";
import type { InvariantId } from "../machines/options/invariantIds.ts";

const safety = (id: InvariantId, name: string, meaning: string): Invariant => ({
  id,
  name,
  meaning,
  needsSoundDisks: true,
});
const liveness = (id: InvariantId, name: string, meaning: string): Invariant => ({
  ...safety(id, name, meaning),
  isLiveness: true,
});

export const HEALTHY_BROKER_RUNS: Invariant = {
  id: "healthy-broker-runs",
  name: "A broker with a healthy disk never stops",
  meaning: "A broker stops itself only if its disk has failed, is corrupt or was lost.",
};
export const PERSIST_FIRST = safety(
  "persist-first",
  "Persist before responding",
  "A node sends, acknowledges and applies only what its disk has synced.",
);
export const FAILED_SYNC_STOPS = safety(
  "failed-sync-stops",
  "A failed fsync stops the broker",
  "A broker stops after an fsync fails, because the unsynced data may be gone.",
);
export const RECOVERY_COMPLETE = safety(
  "recovery-complete",
  "Recovery returns what was synced",
  "A broker restarts with exactly the log that it had synced, or does not start.",
);
export const ONE_VOTE = safety(
  "one-vote",
  "One vote per term",
  "A node votes for at most one candidate in each term, even across crashes.",
);
export const ELECTION_RESTRICTION = safety(
  "election-restriction",
  "Election restriction",
  "A node votes only for a candidate whose log is at least as up-to-date as its own.",
);
export const ELECTION_QUORUM = safety(
  "election-quorum",
  "Elections need a majority",
  "A candidate becomes leader only with the votes of a majority in its own term.",
);
export const COMMIT_QUORUM = safety(
  "commit-quorum",
  "Commits need a majority",
  "The commit index only advances, and only to an entry that a majority stored in the leader's term.",
);
export const LOGS_FOLLOW_LEADER = safety(
  "logs-follow-leader",
  "Logs follow the leader",
  "Only leaders create entries, and a follower removes only uncommitted entries that conflict with them.",
);
export const MEMBERSHIP_SAFE = safety(
  "membership-safe",
  "One membership change at a time",
  "A membership change waits for the previous one, and all nodes apply it with the same result.",
);
export const READ_QUORUM = safety(
  "read-quorum",
  "Reads need a majority",
  "A leader serves a read only if a majority responded to a later heartbeat, or within the lease from an earlier one.",
);
export const READS_LINEARIZABLE = safety(
  "reads-linearizable",
  "Reads are linearizable",
  "A ReadIndex read sees all that any node had applied when it started; so does a lease read, if clocks agree.",
);
export const ASSIGNMENTS_VALID = safety(
  "assignments-valid",
  "Assignments and elections are valid",
  "A partition's replicas are distinct brokers, and a clean election picks a member of the ISR.",
);
/** These two compare a broker only with its own metadata and inputs, so they hold even if a disk was lost. */
export const BROKER_LIFECYCLE: Invariant = {
  id: "broker-lifecycle",
  name: "Brokers join and leave safely",
  meaning:
    "The controller fences a broker when its session ends, removes only one that is not needed, and promotes only one that has caught up.",
};
export const ADMIN_RESPONSES: Invariant = {
  id: "admin-responses",
  name: "Admin responses match the metadata",
  meaning:
    "A request to change the metadata succeeds with exactly its effect, or is rejected for a true reason.",
};
export const HIGH_WATERMARK_WAITS = safety(
  "high-watermark-waits",
  "The high watermark waits for the ISR",
  "A record is committed only once the whole ISR, of at least min.insync.replicas, has it.",
);
export const EPOCHS_FENCED = safety(
  "epochs-fenced",
  "Stale leader epochs are fenced",
  "A broker leads, follows and serves a partition only in its current leader epoch.",
);
export const READS_COMMITTED = safety(
  "reads-committed",
  "Consumers read committed records",
  "A fetch returns only committed records, in order and without gaps, and offset lookups agree with them.",
);

export const TRANSACTION_PROTOCOL = safety(
  "transaction-protocol",
  "Transactions follow their protocol",
  "Each state of a transaction has a cause, and responses, batches and markers match the committed state.",
);

/** Invariants about the protocols' steps. A bug usually violates one of them before it does any harm. */
export const EARLY_RULES: readonly Invariant[] = [
  PERSIST_FIRST,
  FAILED_SYNC_STOPS,
  RECOVERY_COMPLETE,
  ONE_VOTE,
  ELECTION_RESTRICTION,
  ELECTION_QUORUM,
  COMMIT_QUORUM,
  LOGS_FOLLOW_LEADER,
  MEMBERSHIP_SAFE,
  READ_QUORUM,
  ASSIGNMENTS_VALID,
  BROKER_LIFECYCLE,
  HIGH_WATERMARK_WAITS,
  EPOCHS_FENCED,
  TRANSACTION_PROTOCOL,
];
/** Pass these as `skippedInvariants` to let a run continue to the harm. */
export const EARLY_INVARIANTS: readonly InvariantId[] = [
  ...EARLY_RULES.map(({ id }) => id),
  "raft-on-time",
];
export const PROTOCOL_RULES: readonly Rule[] = [
  ...EARLY_RULES,
  READS_LINEARIZABLE,
  READS_COMMITTED,
  ADMIN_RESPONSES,
];

export const ATOMIC = safety(
  "transactions-atomic",
  "Transactions are atomic",
  "A transaction is visible entirely or not at all, as its producer requested and was told.",
);
export const ISOLATED = safety(
  "transactions-isolated",
  "read_committed reads only committed transactions",
  "A read_committed consumer gets every committed record, and none of an aborted or open transaction.",
);
export const FENCED = safety(
  "producers-fenced",
  "Fenced producers write nothing",
  "Once a producer has a new epoch, no transactional record of an earlier epoch is written.",
);
export const STABLE_OFFSET_ADVANCES = safety(
  "stable-offset-advances",
  "The last stable offset advances",
  "Only an open transaction holds back the last stable offset, and every transaction ends.",
);
export const EXACTLY_ONCE = safety(
  "exactly-once",
  "Each input is processed once",
  "A consume-transform-produce loop commits exactly one output for each input, in order.",
);
export const ONE_OWNER = safety(
  "one-owner",
  "One owner per partition",
  "A coordinator assigns a partition only after its previous owner has released it or left the group.",
);
export const COORDINATORS_MATCH_LOGS = safety(
  "coordinators-match-logs",
  "Coordinators match their logs",
  "A coordinator responds only from a log that it leads and has committed, and would load the same state from it.",
);
export const OFFSETS_KEPT = safety(
  "offsets-kept",
  "Committed offsets are kept",
  "A group resumes from the offset that it last committed, and commits only what it has read. A consumer that commits after its work skips no stored record, unless it was reset.",
);
export const GROUP_PROTOCOL = safety(
  "group-protocol",
  "Groups follow their protocol",
  "A coordinator admits, answers, rejects and removes a group's members as the group's protocol specifies.",
);
export const COORDINATOR_RULES: readonly Rule[] = [
  GROUP_PROTOCOL,
  ONE_OWNER,
  OFFSETS_KEPT,
  COORDINATORS_MATCH_LOGS,
];
export const TRANSACTION_RULES: readonly Rule[] = [
  ATOMIC,
  ISOLATED,
  FENCED,
  STABLE_OFFSET_ADVANCES,
  EXACTLY_ONCE,
];

export const LEADER_ELECTED = liveness(
  "leader-elected",
  "A leader is elected",
  "A majority of nodes that can reach each other elects a leader.",
);
export const ENTRIES_APPLIED = liveness(
  "entries-applied",
  "Entries are committed and applied",
  "A leader with a majority commits its log, and every node that it reaches applies it.",
);
export const PARTITIONS_RECOVER = liveness(
  "partitions-recover",
  "Partitions recover",
  "Live brokers register, dead leaders are replaced, and live replicas catch up and rejoin the ISR.",
);
export const WRITES_ACKNOWLEDGED = liveness(
  "writes-acknowledged",
  "Writes are acknowledged",
  "A healthy cluster acknowledges a record before its producer gives up.",
);
export const OPERATIONS_HARMLESS = liveness(
  "operations-harmless",
  "An operation does no harm",
  "While the replicas that could acknowledge a write stay up and connected, a move, repair or leader change pauses writes only for a handover.",
);
export const HEALTHY_IS_TRUE = liveness(
  "healthy-is-true",
  "A healthy report is true",
  "If health reports healthy, every partition accepts writes, and one with enough replicas can spare any broker.",
);
export const READS_SERVED = liveness(
  "reads-served",
  "Reads are served",
  "A healthy cluster serves a linearizable read before it times out.",
);
export const REQUESTS_ANSWERED = liveness(
  "requests-answered",
  "Every request gets a response",
  "A running broker responds to each request within its timeout, if only with an error.",
);
export const RAFT_ON_TIME = liveness(
  "raft-on-time",
  "Raft acts on time",
  "A node responds, votes, replicates, commits and times out as soon as Raft's rules require it, and no sooner.",
);
export const LOGS_BOUNDED = liveness(
  "logs-bounded",
  "Snapshots keep the log short",
  "A node takes a snapshot and shortens its log when one is due, and not much more often.",
);
export const NO_NEEDLESS_WORK = liveness(
  "no-needless-work",
  "A stable cluster stays quiet",
  "Without a fault or a request, there are no elections and no controller proposals.",
);
export const PROGRESS_RULES: readonly Rule[] = [
  RAFT_ON_TIME,
  LEADER_ELECTED,
  ENTRIES_APPLIED,
  PARTITIONS_RECOVER,
  WRITES_ACKNOWLEDGED,
  OPERATIONS_HARMLESS,
  HEALTHY_IS_TRUE,
  READS_SERVED,
  REQUESTS_ANSWERED,
  LOGS_BOUNDED,
  NO_NEEDLESS_WORK,
];

/** Only a run with `checkSteps` checks these. */
export const STEP_RULES: readonly Invariant[] = [...EARLY_RULES, COORDINATORS_MATCH_LOGS];

/** Only a world with the audits of `verify` checks these. */
export const AUDITED_RULES: readonly Invariant[] = [
  BROKER_LIFECYCLE,
  ADMIN_RESPONSES,
  TRANSACTION_PROTOCOL,
  GROUP_PROTOCOL,
  REQUESTS_ANSWERED,
];
