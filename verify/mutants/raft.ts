import type { Mutant } from "./mutant.ts";

export const RAFT_MUTANTS: readonly Mutant[] = [
  {
    id: "old-votes-kept",
    area: "raft",
    hunk: ["core/raft/raft.ts##reset", "this.tracker.votes.clear();", ""],
    harm: "Pre-votes count as votes, so two nodes that time out together both lead the same term.",
  },
  {
    id: "vote-not-loaded",
    area: "raft",
    hunk: ["core/raft/raft.ts##load", "this.vote = state.vote;", ""],
    harm: "A node that restarts between two candidates' requests votes for both, and both lead the term.",
  },
  {
    id: "late-pre-vote-counted",
    area: "raft",
    hunk: ["core/raft/step.ts#stepCandidate", 'if (r.role === "preCandidate")', "if (true)"],
    harm: "A delayed pre-vote elects a candidate although its sender voted for a rival, which also leads the term.",
  },
  {
    id: "rejection-counted",
    area: "raft",
    hunk: [
      "core/raft/election.ts#handleVoteResponse",
      "recordVote(from, !reject)",
      "recordVote(from, true)",
    ],
    harm: "A node that missed entries times out, is elected by rejections, and overwrites committed entries.",
  },
  {
    id: "campaign-with-current-term",
    area: "raft",
    hunk: ["core/raft/election.ts#campaign", "m.logTerm = lastTerm;", "m.logTerm = term;"],
    harm: "A node that missed entries claims the newest log when the leader fails, wins, and overwrites committed entries.",
  },
  {
    id: "pre-vote-rejection-term-ignored",
    area: "raft",
    hunk: ["core/raft/step.ts#handleHigherTerm", " && !m.reject", ""],
    harm: "If one of the two surviving nodes has the higher term and the other the newer log, neither is ever elected.",
  },
  {
    id: "stale-leader-not-told",
    area: "raft",
    hunk: [
      "core/raft/step.ts#handleLowerTerm",
      "r.checkQuorum || r.preVote",
      "r.checkQuorum && r.preVote",
    ],
    harm: "With pre-vote off, a node that raised its term in a partition never rejoins after the partition heals.",
  },
  {
    id: "transfer-never-aborted",
    area: "raft",
    hunk: ["core/raft/step.ts#tickLeader", "r.leadTransferee = NO_NODE;", ""],
    harm: "If a leader's disk fills up and its MsgTimeoutNow is lost, it drops all proposals even after space is freed.",
  },
  {
    id: "match-index-kept",
    area: "raft",
    hunk: ["core/raft/progress.ts#reset", "this.match = match;", ""],
    harm: "A leader of five that is deposed, overwritten and elected again counts copies that no longer exist, and commits without a majority.",
  },
  {
    id: "probe-rejection-ignored",
    area: "raft",
    hunk: [
      "core/raft/progress.ts#maybeDecreaseTo",
      "this.next - 1 !== rejected",
      "this.next !== rejected",
    ],
    harm: "A follower that is behind when a new leader is elected never catches up.",
  },
  {
    id: "probe-stays-paused",
    area: "raft",
    hunk: ["core/raft/replication.ts#handleHeartbeatResponse", "progress.paused = false;", ""],
    harm: "A follower that is down or cut off when a new leader probes it never gets another entry.",
  },
  {
    id: "heartbeat-commits-past-match",
    area: "raft",
    hunk: [
      "core/raft/sending.ts#sendHeartbeat",
      "progress.match < r.log.committed ? progress.match : r.log.committed",
      "r.log.committed",
    ],
    harm: "After a partition heals, a heartbeat makes a follower commit a conflicting entry, or stop on an index that it lacks.",
  },
  {
    id: "replacement-not-written",
    area: "raft",
    hunk: [
      "core/raft/log/unstable.ts#truncateAndAppend",
      "if (this.offsetInProgress > from) this.offsetInProgress = from;",
      "",
    ],
    harm: "If a new leader overwrites the end of a write that a slow disk has not finished, the follower acknowledges entries that it never stores.",
  },
  {
    id: "storage-keeps-conflict",
    area: "raft",
    hunk: [
      "core/raft/log/memoryStorage.ts#append",
      "if (at < this.#entries.length) this.#entries.length = at;",
      "",
    ],
    harm: "A deposed leader with uncommitted entries stores their replacements behind them, and stops when it rejoins.",
  },
  {
    id: "compaction-forgets-term",
    area: "snapshots",
    hunk: [
      "core/raft/log/memoryStorage.ts#compact",
      "this.#offsetTerm = this.#entries[count - 1]!.term;",
      "",
    ],
    harm: "A node that has compacted its whole log reports an old last term, so it votes for a candidate that lacks committed entries.",
  },
  {
    id: "restore-keeps-commit",
    area: "snapshots",
    hunk: ["core/raft/log/log.ts#restore", "this.committed = index;", ""],
    harm: "A follower that was down while the leader compacted its log stops when it applies the leader's snapshot.",
  },
  {
    id: "second-snapshot-stuck",
    area: "snapshots",
    hunk: ["core/raft/log/unstable.ts#restore", "this.snapshotInProgress = false;", ""],
    harm: "A follower that receives a newer snapshot while its slow disk saves the first never saves or applies the newer one.",
  },
  {
    id: "restore-keeps-members",
    area: "membership",
    hunk: ["core/raft/replication.ts#restore", "r.switchToConfState(confState);", ""],
    harm: "A node that learns of a membership change only from a snapshot counts majorities among the old voters.",
  },
  {
    id: "voter-stays-learner",
    area: "membership",
    hunk: ["core/raft/membership/changer.ts##makeVoter", "this.learners.delete(id);", ""],
    harm: "A promoted node never campaigns, and nodes that restart from a later snapshot no longer count it as a voter.",
  },
  {
    id: "learner-not-removed",
    area: "membership",
    hunk: ["core/raft/membership/changer.ts##remove", "this.learners.delete(id);", ""],
    harm: "The removal of a node that failed while it was a learner never completes.",
  },
  {
    id: "learners-not-restored",
    area: "membership",
    hunk: [
      "core/raft/membership/changer.ts#restoreConfig",
      "...confState.learners.map(learn),",
      "",
    ],
    harm: "A node that restarts from a snapshot with a learner and then leads sends it nothing, so the learner is never promoted.",
  },
  {
    id: "all-reads-confirmed",
    area: "reads",
    hunk: ["core/raft/readOnly.ts#takeConfirmed", "Math.min(confirmed,", "Math.max(confirmed,"],
    harm: "A deposed leader serves a stale read when a delayed response to an earlier read arrives, or when one of four followers responds.",
  },
  {
    id: "follower-reads-own-commit",
    area: "reads",
    hunk: ["core/raft/readIndex.ts#handleReadIndexResponse", "m.index", "r.log.committed"],
    harm: "A follower whose appends are delayed serves a ReadIndex read without a topic that was already created.",
  },
  {
    id: "heartbeat-context-dropped",
    area: "reads",
    hunk: ["core/raft/replication.ts#handleHeartbeat", "response.context = m.context;", ""],
    harm: "Every ReadIndex read times out, without any fault.",
  },
];
