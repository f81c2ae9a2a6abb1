import type { FamousBug } from "../task.ts";
import { firstViolation, harm, THREE_NODES } from "./checks.ts";
import { clusterPlan, fourFixes, loopPlan, stormFix, votersFix } from "./chronikStream.ts";
import { GROUPS } from "./groups.ts";

const BUG = { kind: "bug", group: GROUPS.snapshots, lessons: [] } as const;
const SNAPSHOTS = "core/broker/consensus/snapshots.ts";

export const SNAPSHOT_BUGS: readonly FamousBug[] = [
  {
    ...BUG,
    id: "snapshot-not-persisted",
    title: "A received snapshot is not persisted",
    about:
      "A follower replaces its log with the leader’s snapshot, but keeps that snapshot only in memory. After a restart, it has neither.",
    hunks: [
      [
        `${SNAPSHOTS}##saveToInstall`,
        "this.#save(() => toInstall.snapshot, true);",
        "toInstall.isDurable = true;",
      ],
    ],
    note: "The snapshot’s file must be durable before the log refers to it, and before the follower acknowledges it.",
    rule: "A broker with a healthy disk never stops",
    check: harm("snapshots", THREE_NODES),
    sources: [
      loopPlan("The loop logs that a snapshot is available, and leaves persisting it for later."),
    ],
  },
  {
    ...BUG,
    id: "snapshot-with-current-term",
    title: "A snapshot carries the current term",
    about:
      "A snapshot stands in for its last entry in the log consistency check. It needs that entry’s term, which may be older than the node’s.",
    hunks: [
      [
        `${SNAPSHOTS}##take`,
        "const { appliedIndex: index, appliedTerm: term } = state;",
        "const index = state.appliedIndex;\n  const term = this.#parts.storage.initialState().hardState?.term ?? 0;",
      ],
    ],
    note: "The two terms differ only from the start of an election until the new leader’s first entry is applied.",
    rule: "Snapshots hold what was applied",
    check: harm("snapshots"),
    sources: [clusterPlan("The planned snapshot pairs the applied index with the current term.")],
  },
  {
    ...BUG,
    id: "snapshot-storm",
    title: "A snapshot is always due",
    about:
      "The trigger compares the applied index with the end of the log, not with the last snapshot. On a node that keeps up, it is always true.",
    hunks: [
      [
        `${SNAPSHOTS}##isDue`,
        "return count >= interval || storage.keptBytes >= KEPT_SEGMENTS_MAX * segmentBytesMax;",
        "return state.appliedIndex >= storage.lastIndex() - interval;",
      ],
    ],
    note: "Taking a snapshot does not make this condition false, so the node writes its whole state again and again.",
    rule: "Snapshots keep the log short",
    check: firstViolation("raft"),
    sources: [
      clusterPlan(
        "The plan takes a snapshot whenever the applied index is within 1,000 of the last index.",
      ),
      stormFix(
        "The broker saved one snapshot over ten times within milliseconds, and lost its leader.",
      ),
    ],
  },
  {
    ...BUG,
    id: "log-never-compacted",
    title: "The log is never compacted",
    about:
      "Without snapshots, no entry can be deleted. The log grows until the disk is full, and every restart replays all of it.",
    hunks: [
      [
        `${SNAPSHOTS}##isDue`,
        "return count >= interval || storage.keptBytes >= KEPT_SEGMENTS_MAX * segmentBytesMax;",
        "return false;",
      ],
    ],
    note: "No safety invariant fails, so a short test passes. This run asks for a snapshot every four entries.",
    rule: "Snapshots keep the log short",
    check: firstViolation("snapshots", { snapshotEntries: 4 }),
    sources: [
      fourFixes(
        "Snapshots are listed as remaining work, to stop the log from growing without bound.",
      ),
    ],
  },
  {
    ...BUG,
    id: "recovered-without-voters",
    title: "A node restarts without voters",
    about:
      "A new node gets its voters from its configuration, but a recovered one gets none. A node that is not a voter never starts an election.",
    hunks: [
      [
        "core/broker/storage/recoveredGroup.ts#finish",
        "const storage = new MemoryStorage(initial);",
        "const voters = this.#hardState === null ? initial.voters : [];\n  const storage = new MemoryStorage({ ...initial, voters });",
      ],
    ],
    note: "The membership is part of Raft’s persistent state, and must be recovered with the log.",
    rule: "A leader is elected",
    check: harm("raft"),
    sources: [
      votersFix("The recovered configuration had no voters, so no election could succeed."),
    ],
  },
];
