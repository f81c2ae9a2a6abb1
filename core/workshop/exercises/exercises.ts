import { VISIBLE_FAILURES } from "../bugs/checks.ts";
import { paper } from "../bugs/classicsSources.ts";
import type { Check, Exercise, Source } from "../task.ts";

const RAFT = { kind: "exercise", group: "Build Raft" } as const;
const KAFKA = { kind: "exercise", group: "Build Kafka" } as const;

/** The contract checker would stop a node before its mistake does any harm. */
const OPTIONS = { ...VISIBLE_FAILURES, contractChecker: false };
const RAFT_CHECK: Check = { profile: "raft", options: OPTIONS, runs: 700 };
/** Disk marks would notice the records that a wrong recovery drops, and hide the mistake. */
const DISK_CHECK: Check = {
  profile: "disk",
  options: { ...OPTIONS, keepDiskMarks: false, nodeCount: 1 },
  runs: 500,
};
/** A wrong truncation would be reported at once, before the follower diverges or falls behind. */
const ISR_CHECK: Check = {
  profile: "isr",
  options: { ...OPTIONS, skippedInvariants: ["logs-follow-leader"] },
  runs: 300,
};

const PROTOCOL_AWARE_RECOVERY: Source = {
  title: "Protocol-Aware Recovery for Consensus-Based Storage",
  url: "https://www.usenix.org/conference/fast18/presentation/alagappan",
};

/** The functions that a user can write, in the order in which the Workshop lists them. */
export const EXERCISES: readonly Exercise[] = [
  {
    ...RAFT,
    id: "grant-a-vote",
    title: "Grant a vote",
    about:
      "A candidate requests this node’s vote in the current term. Return `true` to grant it: a term must never get two leaders, and a leader must have every committed entry.",
    region: "core/raft/election.ts#grantsVote",
    starter: "function grantsVote(r: Raft, m: Message): boolean {\n  \n}",
    names: [
      ["m.from", "The candidate"],
      ["m.index", "Index of the candidate’s last entry"],
      ["m.logTerm", "Term of the candidate’s last entry"],
      ["r.vote", "This node’s vote in this term, or NO_NODE"],
      [
        "r.log.isUpToDate(index, term)",
        "Whether that log is at least as up to date as this node’s",
      ],
    ],
    hints: [
      "Any two majorities share a node. What must that node refuse to do within one term?",
      "The same node also keeps a candidate that lacks committed entries from winning. Compare the logs.",
      "Grant the vote if `r.vote` is `NO_NODE` or already `m.from`, and `r.log.isUpToDate` accepts the candidate’s last entry.",
    ],
    sources: [paper("figure 2 and section 5.2")],
    lessons: ["a-leader-is-elected", "two-ask-at-once"],
    check: RAFT_CHECK,
  },
  {
    ...RAFT,
    id: "up-to-date-check",
    title: "Up-to-date check",
    about:
      "A node grants its vote only if the candidate’s log is at least as up to date as its own. Return `true` if it is.",
    region: "core/raft/log/log.ts#isUpToDate",
    starter: "isUpToDate(lastIndex: Index, lastTerm: Term): boolean {\n  \n}",
    names: [
      ["lastIndex", "Index of the candidate’s last entry"],
      ["lastTerm", "Term of the candidate’s last entry"],
      ["this.lastIndex()", "Index of this node’s last entry; 0 if there is none"],
      ["this.lastTerm()", "Term of this node’s last entry; 0 if there is none"],
    ],
    hints: [
      "An isolated leader can append many entries that are never committed, so the longer log is not always the better one.",
      "Compare the terms of the last entries first. The length only breaks a tie, and equal logs must pass.",
    ],
    sources: [paper("section 5.4.1")],
    lessons: ["the-election-restriction"],
    check: RAFT_CHECK,
  },
  {
    ...RAFT,
    id: "append-entries",
    title: "Append entries",
    about:
      "Return `undefined` if this follower lacks the entry that precedes `m.entries`. Otherwise store the entries, update the commit index, and return the last index that is known to match the leader’s log. Messages can arrive late or twice.",
    region: "core/raft/log/log.ts#maybeAppend",
    starter: "maybeAppend(m: Message): Index | undefined {\n  \n}",
    names: [
      ["m.index", "Index of the entry that precedes m.entries"],
      ["m.logTerm", "Term of that entry"],
      ["m.entries", "The entries, each with an index and a term; may be empty"],
      ["m.commit", "The leader’s commit index"],
      ["this.matchesTerm(index, term)", "Whether this log has that entry"],
      ["this.append(entries)", "Replaces everything from the first of these entries onward"],
      ["this.commitTo(index)", "Raises the commit index; ignores a lower one"],
    ],
    hints: [
      "Start with the consistency check on `m.index` and `m.logTerm`.",
      "A late message may carry entries that this log already has. Appending them again would remove the entries after them, so append only from the first entry that does not match.",
      "The message proves a match only up to `m.index + m.entries.length`. Return that index, and do not commit beyond it.",
    ],
    sources: [paper("figure 2 and section 5.3")],
    lessons: ["the-last-common-entry"],
    check: RAFT_CHECK,
  },
  {
    ...RAFT,
    id: "majority-index",
    title: "Find the majority index",
    about:
      "The leader knows how far each voter’s log matches its own. Return the highest index that a majority of the voters has stored.",
    region: "core/raft/membership/quorum.ts#MajorityConfig.committedIndex",
    starter: "committedIndex(acked: AckedIndex): Index {\n  \n}",
    names: [
      ["this.voters", "The IDs of all voters, including the leader; do not modify it"],
      ["acked(id)", "The highest index that this voter has stored, or undefined if unknown"],
    ],
    hints: [
      "A voter that has stored index 7 has also stored indexes 1 to 6. Count an unknown index as 0.",
      "Sort the indexes from highest to lowest. A majority of `n` voters is `Math.floor(n / 2) + 1`.",
      "Without a comparison function, `sort()` compares numbers as text and puts 10 before 9.",
    ],
    sources: [paper("figure 2 and section 5.3")],
    lessons: ["the-life-of-an-entry", "a-leader-without-a-majority"],
    check: RAFT_CHECK,
  },
  {
    ...RAFT,
    id: "commit-an-entry",
    title: "Commit an entry",
    about:
      "A majority has stored this leader’s log up to index `to`. Commit up to there if no later leader can overwrite it, and return whether the commit index moved.",
    region: "core/raft/log/log.ts#maybeCommit",
    starter: "maybeCommit(to: Index, term: Term): boolean {\n  \n}",
    names: [
      ["to", "The highest index that a majority has stored"],
      ["term", "The leader’s current term"],
      ["this.committed", "The commit index"],
      ["this.termOrZero(index)", "Term of the entry at that index; 0 if there is none"],
      ["this.commitTo(index)", "Raises the commit index"],
    ],
    hints: [
      "A majority is not always enough. Voters compare the terms of their last entries, so a node without this entry may still win.",
      "Commit only if the entry at `to` is from the leader’s own term. That also commits all earlier entries.",
    ],
    sources: [paper("section 5.4.2 and figure 8")],
    lessons: ["copies-are-not-enough"],
    check: { ...RAFT_CHECK, options: { ...OPTIONS, oneEntryPerMessage: true } },
  },
  {
    ...RAFT,
    id: "persist-before-replying",
    title: "Persist before replying",
    about:
      "A node is about to write its changes and send its replies. Return `true` if the replies must wait for an fsync, because the node must remember the changes after a power failure.",
    region: "core/raft/readyCycle.ts#mustWait",
    starter: `function mustWait(
  entries: readonly Entry[],
  snapshot: Snapshot | null,
  term: Term,
  savedTerm: Term,
  vote: NodeId,
  savedVote: NodeId,
): boolean {\n  \n}`,
    names: [
      ["entries", "The new log entries; may be empty"],
      ["snapshot", "A snapshot from the leader, or null"],
      ["term", "The current term"],
      ["savedTerm", "The term as of the previous write"],
      ["vote", "The vote in the current term, or NO_NODE"],
      ["savedVote", "The vote as of the previous write"],
    ],
    hints: [
      "Every reply is a promise. What does a vote promise, and what does an acknowledgment promise?",
      "A node can learn of a term first and vote in it later, so the vote can change while the term does not.",
      "Wait if there are entries or a snapshot, or if the term or the vote has changed.",
    ],
    sources: [paper("figure 2")],
    lessons: ["the-ready-loop", "save-first-then-answer"],
    check: RAFT_CHECK,
  },
  {
    ...RAFT,
    id: "detect-a-torn-write",
    title: "Detect a torn write",
    about:
      "Recovery cannot read the last record. Return `true` if a power failure interrupted its write: the file ends early, or the record’s part of some sector is all zeros. Anything else is corruption of data that may have been acknowledged.",
    region: "core/wal/tornTail.ts#isTornWrite",
    starter:
      "function isTornWrite(\n  bytes: Uint8Array,\n  { problem, position, end }: Unreadable,\n): boolean {\n  \n}",
    names: [
      ["bytes", "The whole file"],
      [
        "problem",
        '"short" if the file ends within the record, "checksum" if its checksum is wrong',
      ],
      ["position", "The record’s first byte"],
      ["end", "The first byte after the record"],
      ["SECTOR_BYTES", "512; a sector is written completely or not at all"],
      ["isZero(bytes, from, to)", "Whether all bytes in that range are 0"],
    ],
    hints: [
      "A short record is always torn. A wrong checksum can be either a torn write or a flipped bit.",
      "Sectors start at multiples of `SECTOR_BYTES`, and any of them may be missing. Check each one that overlaps the record.",
      "Older records may share the first sector, so start that check at `position`. Stop at `bytes.length`.",
    ],
    sources: [PROTOCOL_AWARE_RECOVERY],
    lessons: ["half-a-write"],
    check: DISK_CHECK,
  },
  {
    ...RAFT,
    id: "recover-the-log",
    title: "Recover the log",
    about:
      'Recovery has reached an unreadable record. Return `null` to truncate the log there, which is safe only for a write that was never synced. Otherwise return a reason such as `"recordUnreadable"`, and the node refuses to start.',
    region: "core/wal/recoverWal.ts#damageReason",
    starter: `function damageReason(
  file: SegmentFile,
  unreadable: Unreadable,
  firstSequence: number,
  isLast: boolean,
): WalDamageReason | null {
  // The sequence number of the unreadable record.
  const sequence = unreadable.recordNumber ?? firstSequence;
  // Later records prove that the log was synced up to this sequence number.
  const { durableBefore } = findReadableRecords(file, unreadable.next);
  \n}`,
    names: [
      ["isLast", "Whether this is the newest file; a file is synced before the next is created"],
      ["isTornWrite(file.bytes, unreadable)", "Whether the record looks like an interrupted write"],
    ],
    hints: [
      "Truncating a synced record makes the node forget a vote or an acknowledged entry. Refusing a torn write keeps it down after an ordinary power failure.",
      "The record was synced if it is in an earlier file, or if `durableBefore` has reached `sequence`.",
      "Even the very last record may have been synced and then corrupted. Truncate it only if `isTornWrite` agrees.",
    ],
    sources: [PROTOCOL_AWARE_RECOVERY],
    lessons: ["half-a-write", "make-two-nodes-disagree"],
    check: DISK_CHECK,
  },
  {
    ...KAFKA,
    id: "high-watermark",
    title: "Advance the high watermark",
    about:
      "Records below the high watermark are committed: consumers can read them, and any in-sync replica may become the next leader. Return the highest offset that is safe.",
    region: "core/broker/replicas/highWatermark.ts#nextHighWatermark",
    starter:
      "function nextHighWatermark(context: PartitionsContext, led: LedPartition): Offset {\n  \n}",
    names: [
      ["led.log.durableEndOffset", "The end of the leader’s log on disk"],
      ["led.followers", "A Map from each follower’s ID to its progress, which has a logEndOffset"],
      ["led.isInMaximalIsr(id)", "Whether a follower is in the ISR, or has been proposed for it"],
    ],
    hints: [
      "Unlike in Raft, a majority is not enough, because the controller elects a leader without comparing logs.",
      "A follower outside the ISR may be down for good, so it must not hold the high watermark back.",
      "Return the lowest end offset among the leader and the followers in the maximal ISR.",
    ],
    sources: [
      {
        title: "Kafka documentation, Replication",
        url: "https://kafka.apache.org/44/design/design/#replication",
      },
    ],
    lessons: ["the-high-watermark", "what-acks-all-waits-for"],
    check: ISR_CHECK,
  },
  {
    ...KAFKA,
    id: "elect-from-the-isr",
    title: "Elect a partition leader",
    about:
      "A partition’s leader has failed. Return a replica that can take over without losing committed records, or `undefined` to leave the partition offline.",
    region: "core/broker/controller/elector.ts#electFromIsr",
    starter:
      "function electFromIsr(\n  alive: readonly NodeId[],\n  isr: readonly NodeId[],\n): NodeId | undefined {\n  \n}",
    names: [
      ["alive", "The partition’s replicas whose brokers are running"],
      ["isr", "The in-sync replicas, which may include failed brokers"],
    ],
    hints: [
      "Only the members of the ISR are known to have every committed record.",
      "The new leader must be in both lists. If no replica is, the partition has to wait.",
    ],
    sources: [
      {
        title: "Kafka documentation, Unclean leader election",
        url: "https://kafka.apache.org/44/design/design/#unclean-leader-election-what-if-they-all-die",
      },
    ],
    lessons: ["failover-and-acks", "any-leader-at-any-price"],
    check: ISR_CHECK,
  },
  {
    ...KAFKA,
    id: "truncate-a-follower",
    title: "Truncate a diverged log",
    about:
      "The leader reports that this follower’s log has diverged from its own. Return the offset of the first record to remove. Keep every record that the logs may share; the follower asks again if they still differ.",
    region: "core/broker/replicas/replicaFetcher.ts#truncationPoint",
    starter: "function truncationPoint(log: ReplicaLog, leader: DivergingEpoch): Offset {\n  \n}",
    names: [
      ["leader.epoch", "The leader’s latest epoch that is not after this follower’s last one"],
      ["leader.endOffset", "Where that epoch ends in the leader’s log"],
      [
        "log.endOfEpoch(epoch).endOffset",
        "Where the first later epoch starts in this log, or its end",
      ],
      ["log.highWatermark", "This follower’s high watermark, which lags behind the leader’s"],
    ],
    hints: [
      "Records above this follower’s high watermark may already be committed, so it is not a safe place to cut.",
      "One leader wrote all records of an epoch, so two logs agree on that epoch as far as both have it.",
      "Either log may have more of `leader.epoch`. Return the lower of the two end offsets.",
    ],
    sources: [
      {
        title: "KIP-101",
        url: "https://cwiki.apache.org/confluence/display/KAFKA/KIP-101+-+Alter+Replication+Protocol+to+use+Leader+Epoch+rather+than+High+Watermark+for+Truncation",
      },
    ],
    lessons: ["where-a-follower-cuts-its-log"],
    // Truncating to the high watermark loses a record only after two quick leader changes.
    check: { ...ISR_CHECK, runs: 600 },
  },
];
