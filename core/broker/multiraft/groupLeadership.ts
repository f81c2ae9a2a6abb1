import { NO_BYTES } from "../../base/bytes.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { NodeId, Offset, PartitionEpoch } from "../../base/ids.ts";
import { partitionKey, seenEpochs } from "../../metadata/clusterMetadata.ts";
import type {
  ClusterMetadata,
  MetadataCommand,
  PartitionMetadata,
  ReportPartitionLeader,
} from "../../metadata/index.ts";
import type { BrokerConfig } from "../config.ts";
import type { ReadyLoop } from "../consensus/readyLoop.ts";
import { transferRetryUs } from "../timeouts.ts";
import { dueReport } from "./groupReport.ts";
import { nextStep } from "./membershipPlan.ts";
import type { MembershipStep } from "./membershipPlan.ts";
import { VoterLag } from "./voterLag.ts";

/**
 * A leader's work besides replication: it reports its group to the metadata, and changes the group as the
 * metadata specifies. Each change of the leader or the term gets a new object.
 */
export class GroupLeadership {
  /** False if the group's membership may differ from what the metadata specifies. */
  areMembersCurrent = false;
  /** When this leader last proposed a metadata command. */
  reportedAtUs = Number.NEGATIVE_INFINITY;
  readonly #loop: ReadyLoop;
  readonly #lag = new VoterLag();
  /** The earliest time for the next transfer; null until one is needed. */
  #transferAtUs: number | null = null;
  #transferCount = 0;
  #earlierVoters: readonly NodeId[] = [];
  /** The partition epoch of the last membership change, if that was a probe. */
  #probedEpoch: PartitionEpoch | null = null;

  constructor(loop: ReadyLoop) {
    this.#loop = loop;
  }

  /** The command that records this node's leadership and the group's voters; null if the metadata is up to date. */
  dueReport(metadata: ClusterMetadata, partition: PartitionMetadata): ReportPartitionLeader | null {
    const known = metadata.partitions.get(partitionKey(partition.topic, partition.partition));
    if (known === undefined) return null;
    return dueReport(metadata, known, this.#loop, this.#lag.lagging ?? known.lagging ?? []);
  }

  /** Once per election timeout, finds the voters that are behind. Returns true if they may have to be reported. */
  watchVoters(
    metadata: ClusterMetadata,
    partition: PartitionMetadata,
    logEndOffset: Offset,
    nowUs: number,
    { tickUs, electionTicks }: BrokerConfig,
  ): boolean {
    const lag = this.#lag;
    const { raft, isManual } = this.#loop;
    if (nowUs - lag.sampledAtUs < electionTicks * tickUs) return false;
    // In Manual mode no voter is late, so only a change of members needs samples.
    if (isManual && this.areMembersCurrent) return false;
    if (!isManual) lag.measure(raft, metadata, partition);
    lag.sample(raft.commit, logEndOffset, nowUs);
    return (lag.lagging ?? []).join() !== (partition.lagging ?? []).join();
  }

  /** The next step that brings the group's members and leader in line with the metadata. */
  plan(metadata: ClusterMetadata, partition: PartitionMetadata): MembershipStep {
    const step = nextStep({
      metadata,
      partition,
      status: this.#loop.raft.status(),
      recentCommit: this.#lag.recentCommit,
      earlierVoters: this.#earlierVoters,
      isProbed: this.#probedEpoch === partition.partitionEpoch,
      isManual: this.#loop.isManual,
    });
    this.areMembersCurrent = step.kind === "none";
    return step;
  }

  /** Takes a step of the `plan`. Returns the command to propose if that step is one of the metadata log. */
  take(
    step: MembershipStep,
    metadata: ClusterMetadata,
    partition: PartitionMetadata,
    nowUs: number,
    { tickUs, electionTicks }: BrokerConfig,
  ): MetadataCommand | null {
    const loop = this.#loop;
    switch (step.kind) {
      case "change":
      case "probe": {
        const status = loop.raft.status();
        const changes =
          step.kind === "change"
            ? step.changes
            : [{ type: "ConfChangeUpdateNode", nodeId: status.id } as const];
        if (!loop.proposeConfChange({ transition: "auto", changes, context: NO_BYTES }))
          return null;
        this.#earlierVoters = status.confState.voters;
        this.#probedEpoch = step.kind === "probe" ? partition.partitionEpoch : null;
        return null;
      }
      case "transfer":
        // The successor cannot campaign until it has applied the last membership change.
        this.#transferAtUs ??= nowUs + tickUs / 2;
        // A broker that must not lead may have called another successor, and two would split the vote.
        if (nowUs < this.#transferAtUs || loop.raft.status().leadTransferee !== NO_NODE)
          return null;
        loop.transferLeadership(step.to[this.#transferCount++ % step.to.length]);
        this.#transferAtUs = nowUs + transferRetryUs({ tickUs, electionTicks });
        return null;
      case "prepareVoters":
      case "completeReassignment":
        return this.dueReport(metadata, partition) === null
          ? { kind: step.kind, ...seenEpochs(partition) }
          : null;
      default:
        return null;
    }
  }
}
