import { expect, test } from "vitest";
import { findInvariantId } from "../machines/options/invariantIds.ts";

/** Stored runs contain these. Never edit them. */
const STORED = {
  "election-safety": "Election Safety",
  "leader-append-only": "Leader Append-Only",
  "log-matching": "Log Matching",
  "leader-completeness": "Leader Completeness",
  "state-machine-safety": "State Machine Safety",
  "hard-state-kept": "Terms and votes are kept",
  "snapshot-safety": "Snapshots hold what was applied",
  "healthy-broker-runs": "A broker with a healthy disk never stops",
  "leader-in-sync": "The leader is in sync",
  "one-leader-per-epoch": "One leader per epoch",
  "replicas-agree": "Replicas agree below the high watermark",
  "high-watermark-kept": "The high watermark never goes back",
  "acknowledged-kept": "Acknowledged records are kept",
  "sequences-once": "Each sequence once",
  "log-start-in-log": "The log start never passes the log end",
  "retention-obeyed": "Only expired records are deleted",
  "compaction-obeyed": "Compaction keeps the latest records",
  "persist-first": "Persist before responding",
  "failed-sync-stops": "A failed fsync stops the broker",
  "recovery-complete": "Recovery returns what was synced",
  "one-vote": "One vote per term",
  "election-restriction": "Election restriction",
  "election-quorum": "Elections need a majority",
  "commit-quorum": "Commits need a majority",
  "logs-follow-leader": "Logs follow the leader",
  "membership-safe": "One membership change at a time",
  "read-quorum": "Reads need a majority",
  "reads-linearizable": "Reads are linearizable",
  "assignments-valid": "Assignments and elections are valid",
  "high-watermark-waits": "The high watermark waits for the ISR",
  "epochs-fenced": "Stale leader epochs are fenced",
  "reads-committed": "Consumers read committed records",
  "transactions-atomic": "Transactions are atomic",
  "transactions-isolated": "read_committed reads only committed transactions",
  "producers-fenced": "Fenced producers write nothing",
  "stable-offset-advances": "The last stable offset advances",
  "exactly-once": "Each input is processed once",
  "one-owner": "One owner per partition",
  "coordinators-match-logs": "Coordinators match their logs",
  "offsets-kept": "Committed offsets are kept",
  "leader-elected": "A leader is elected",
  "entries-applied": "Entries are committed and applied",
  "partitions-recover": "Partitions recover",
  "writes-acknowledged": "Writes are acknowledged",
  "reads-served": "Reads are served",
  "logs-bounded": "Snapshots keep the log short",
  "no-needless-work": "A stable cluster stays quiet",
};

test("the ids and titles that stored runs contain stay valid", () => {
  expect(Object.keys(STORED).map(findInvariantId)).toEqual(Object.keys(STORED));
  expect(Object.values(STORED).map(findInvariantId)).toEqual(Object.keys(STORED));
});
