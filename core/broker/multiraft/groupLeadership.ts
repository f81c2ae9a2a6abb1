import { NO_BYTES } from "../../base/bytes.ts";
import { leaderEpoch, NO_INDEX } from "../../base/ids.ts";
import type { NodeId, PartitionEpoch } from "../../base/ids.ts";
import { partitionKey, seenEpochs } from "../../metadata/clusterMetadata.ts";
import { isAlive, isMember, isReassigning } from "../../metadata/index.ts";
import type {
  ClusterMetadata,
  MetadataCommand,
  PartitionMetadata,
  ReportPartitionLeader,
} from "../../metadata/index.ts";
import { hasQuorum, possibleVoters } from "../../metadata/majority.ts";
import type { BrokerConfig } from "../config.ts";
import { nodeOfMember } from "../consensus/memberId.ts";
import type { ReadyLoop } from "../consensus/readyLoop.ts";
import { transferRetryUs } from "../timeouts.ts";
import { isObsolete, nextStep } from "./membershipPlan.ts";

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
  /** When this leader last proposed a membership change. */
  #changedAtUs = Number.NEGATIVE_INFINITY;
  /** The earliest time for the next transfer; null until one is needed. */
  #transferAtUs: number | null = null;
  #transferCount = 0;
  /** See `LeaderState.recentCommit`. */
  #recent = { commit: NO_INDEX, atUs: Number.NEGATIVE_INFINITY };
  #earlierVoters: readonly NodeId[] = [];
  /** The partition epoch of the last membership change, if that was a probe. */
  #probedEpoch: PartitionEpoch | null = null;

  constructor(loop: ReadyLoop) {
    this.#loop = loop;
  }

  /** The command that records this node's leadership and the group's voters; null if the metadata is up to date. */
  dueReport(metadata: ClusterMetadata, of: PartitionMetadata): ReportPartitionLeader | null {
    const { raft, confState } = this.#loop;
    const known = metadata.partitions.get(partitionKey(of.topic, of.partition));
    if (known === undefined || known.leaderEpoch > raft.term) return null;
    const { topic, partition, replicas, partitionEpoch } = known;
    const { voters, votersOutgoing, learners } = confState;
    // A leader that is leaving stays in the ISR until it has handed over.
    const current = [...voters, ...votersOutgoing, raft.id]
      .filter((id) => !isObsolete(metadata, known, id))
      .map(nodeOfMember);
    const isr = replicas.filter((node) => isMember(metadata, node) && current.includes(node));
    const present = [...voters, ...votersOutgoing, ...learners].map(nodeOfMember);
    const departed = replicas.filter(
      (node) => metadata.nodes.get(node)?.state === "removed" && !present.includes(node),
    );
    const counted = possibleVoters(metadata, known).flat();
    // A departure needs its own entry only once the controller could miss a majority because of it.
    const isMiscounted =
      departed.some((node) => counted.includes(node)) &&
      !hasQuorum(metadata, known, (node) => isr.includes(node) && isAlive(metadata, node));
    const epoch = leaderEpoch(raft.term);
    if (known.leaderEpoch === epoch && isr.join() === known.isr.join() && !isMiscounted)
      return null;
    const place = { topic, partition, leader: nodeOfMember(raft.id), leaderEpoch: epoch };
    const isImplied = isr.length === replicas.length && known.founders === undefined;
    const members = !isImplied && { isr, departed, partitionEpoch };
    return { kind: "reportPartitionLeader", ...place, ...members };
  }

  /**
   * Takes the next step that brings the group's members and leader in line with the metadata. Returns the
   * command to propose if that step is one of the metadata log.
   */
  changeMembers(
    metadata: ClusterMetadata,
    partition: PartitionMetadata,
    nowUs: number,
    { tickUs, electionTicks, proposalRetryUs }: BrokerConfig,
  ): MetadataCommand | null {
    const loop = this.#loop;
    const status = loop.raft.status();
    const electionUs = electionTicks * tickUs;
    if (nowUs - this.#recent.atUs >= electionUs)
      this.#recent = { commit: status.commit, atUs: nowUs };
    const isProbed = this.#probedEpoch === partition.partitionEpoch;
    const step = nextStep({
      metadata,
      partition,
      status,
      recentCommit: this.#recent.commit,
      earlierVoters: this.#earlierVoters,
      isProbed,
    });
    this.areMembersCurrent = step.kind === "none";
    switch (step.kind) {
      case "change":
      case "probe": {
        // Stored runs depend on this pause between the steps that replace a disk.
        const isPaced = !isReassigning(partition) && !isProbed;
        if (isPaced && nowUs - this.#changedAtUs < proposalRetryUs) return null;
        this.#changedAtUs = nowUs;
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
        if (nowUs < this.#transferAtUs) return null;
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
