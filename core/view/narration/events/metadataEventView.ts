import { NO_NODE } from "../../../base/index.ts";
import type { BrokerEvent } from "../../../broker/event.ts";
import { originOf } from "../../../metadata/clusterMetadata.ts";
import type { MetadataCommand } from "../../../metadata/command.ts";
import { otherEntries } from "../../../metadata/otherOptions.ts";
import { leaderReason } from "../../decisions/leaderReason.ts";
import { laggingText } from "../commandText.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import {
  asSentence,
  atStart,
  count,
  entryNoun,
  nodeList,
  nodeNoun,
  nodeSet,
  partitionNoun,
  say,
} from "../richText.ts";
import type { EventContext, PartitionContext } from "../../cluster/eventContext.ts";
import type { RichText } from "../../model/text.ts";

type Of<Kind extends MetadataCommand["kind"]> = Extract<MetadataCommand, { kind: Kind }>;

/** Describes a committed command. Returns null if the proposal event already covered it. */
export function commandAppliedView(
  event: Extract<BrokerEvent, { kind: "commandApplied" }>,
  context: EventContext,
): EventDraft | null {
  const { command, index } = event;
  const entry = atStart(entryNoun(index));
  if (event.noOpReason !== null) {
    return draft(
      1,
      "warn",
      say`${entry} had no effect.`,
      say`${asSentence(noOpText(event.noOpReason))}`,
    );
  }
  const because = say`${entry} is committed`;
  switch (command.kind) {
    case "addNode":
    case "removeNode":
    case "admitNode":
    case "registerBroker":
    case "fenceBroker":
    case "unfenceBroker":
      return nodeChanged(command, because, context);
    case "createTopic":
    case "deleteTopic":
    case "createPartitions":
    case "alterTopic":
      return topicChanged(command, because);
    case "setPartitionLeader":
      return leaderMoved(command, context);
    case "updateIsr":
      return isrChanged(command, context);
    case "reportPartitionLeader":
      // A leader reports again in the same term when its voters change.
      return context.metadataOf(command)?.leaderEpoch === command.leaderEpoch
        ? null
        : partitionChanged(command, because);
    case "reassignPartition":
      return reassigned(command, because, context);
    case "completeReassignment":
    case "deleteRecords":
      return partitionChanged(command, because);
    // The proposal and commit events already describe these entries.
    case "assignPartition":
    case "prepareVoters":
    case "transferLeadership":
    case "allocateProducerIds":
    case "alterConfigs":
    case "raiseMetadataVersion":
    case "advertiseListeners":
    case "reportDiskShortage":
      return null;
  }
}

/** An epoch mismatch means that the state changed after the command was proposed. */
const noOpText = (reason: string): string =>
  / epoch /.test(reason)
    ? "the state changed after the command was proposed"
    : reason.replaceAll(/\bnode (?=\d)/g, "n");

function nodeChanged(
  command: Of<
    "addNode" | "removeNode" | "admitNode" | "registerBroker" | "fenceBroker" | "unfenceBroker"
  >,
  because: RichText,
  context: EventContext,
): EventDraft | null {
  const node = nodeNoun(command.node);
  switch (command.kind) {
    case "removeNode":
      return draft(
        2,
        "warn",
        say`${node} was removed from the cluster.`,
        say`${because}: it left every ISR, and its old disk is no longer valid.`,
      );
    case "admitNode":
      return draft(
        1,
        "plain",
        say`${node} was admitted with its new disk.`,
        say`${because}: it can start replicating.`,
      );
    case "addNode":
      // A node's initial join does not need an event.
      if (command.generation === 0) return null;
      return draft(
        1,
        "ok",
        say`${node} is a member of the cluster again.`,
        say`${because}: it can rejoin the ISRs once it has caught up.`,
      );
    case "registerBroker":
      return draft(
        1,
        "plain",
        say`${node} registered as a broker.`,
        say`${because}: it has a new broker epoch, so requests with the old one are rejected.`,
      );
    case "fenceBroker":
      return draft(
        1,
        "warn",
        say`${node} is fenced.`,
        say`${because}: ${context.node(command.node).hasLeft ? "it began a controlled shutdown" : "its session expired"}, so it cannot lead a partition or join an ISR.`,
      );
    case "unfenceBroker":
      return draft(
        1,
        "ok",
        say`${node} is no longer fenced.`,
        say`${because}: its heartbeats resumed, so it can lead partitions and join ISRs again.`,
      );
  }
}

function topicChanged(
  command: Of<"createTopic" | "deleteTopic" | "createPartitions" | "alterTopic">,
  because: RichText,
): EventDraft {
  const { topic } = command;
  switch (command.kind) {
    case "createTopic": {
      const partitions = count(command.partitionCount, "partition", "partitions");
      const replicas = count(command.replicationFactor, "replica", "replicas");
      return draft(
        2,
        "ok",
        say`Topic ${topic} was created.`,
        say`${because}: ${partitions} with ${replicas} each.`,
      );
    }
    case "deleteTopic":
      return draft(
        2,
        "warn",
        say`Topic ${topic} was deleted.`,
        say`${because}: its records are gone, and a new topic with this name starts empty.`,
      );
    case "createPartitions":
      return draft(
        2,
        "ok",
        say`Topic ${topic} now has ${count(command.partitionCount, "partition", "partitions")}.`,
        say`${because}: keys may now map to different partitions.`,
      );
    case "alterTopic":
      return draft(
        2,
        "plain",
        say`Topic ${topic} was altered: ${alterationText(command)}.`,
        say`${because}: partition leaders now use the new configuration.`,
      );
  }
}

/** Formats the changed options, such as "min ISR 2, clean elections only". */
function alterationText(command: Of<"alterTopic">): string {
  const texts = Object.entries(command).flatMap(([field, value]) => {
    switch (field) {
      case "kind":
      case "topic":
      case "topicId":
        return [];
      case "minInsyncReplicas":
        return `min ISR ${value}`;
      case "otherOptions":
        return otherEntries(command.otherOptions).map(([name, text]) =>
          text === null ? `${name} reset to default` : `${name} ${text}`,
        );
      case "uncleanLeaderElection":
        return value === true ? "unclean elections allowed" : "clean elections only";
      default:
        return `${field} ${value}`;
    }
  });
  return texts.join(", ");
}

function reassigned(
  command: Of<"reassignPartition">,
  because: RichText,
  context: EventContext,
): EventDraft {
  const [partition, target] = [partitionNoun(command), nodeList(command.replicas)];
  const before = context.metadataOf(command);
  const origin = before === undefined ? [] : originOf(before);
  const stays =
    origin.length === command.replicas.length &&
    command.replicas.every((node) => origin.includes(node));
  return stays
    ? draft(
        2,
        "plain",
        say`${partition} stays on ${target}.`,
        say`${because}: the first of them is the preferred leader.`,
      )
    : draft(
        2,
        "plain",
        say`${partition} is moving to ${target}.`,
        say`${because}: the old replicas stay until all new ones are in sync.`,
      );
}

function partitionChanged(
  command: Of<"completeReassignment" | "reportPartitionLeader" | "deleteRecords">,
  because: RichText,
): EventDraft {
  switch (command.kind) {
    case "completeReassignment":
      return draft(
        2,
        "ok",
        say`${partitionNoun(command)} has moved.`,
        say`${because}: the new replicas are in sync, and the old ones are removed.`,
      );
    case "reportPartitionLeader":
      if (command.lagging !== undefined) {
        return draft(
          1,
          command.lagging.length > 0 ? "warn" : "plain",
          say`${nodeNoun(command.leader)} leads ${partitionNoun(command)}, and reports that ${laggingText(command.lagging)}.`,
          say`A voter is behind if it lacks a record that was committed an election timeout ago.`,
        );
      }
      return draft(
        1,
        "plain",
        say`${nodeNoun(command.leader)} is the partition leader of ${partitionNoun(command)}.`,
        say`Its Raft group elected it; leader epoch ${command.leaderEpoch} is the group's term.`,
      );
    case "deleteRecords":
      return draft(
        2,
        "warn",
        say`${partitionNoun(command)} now starts at offset ${command.logStartOffset}.`,
        say`${because}: earlier records are no longer readable.`,
      );
  }
}

function leaderMoved(command: Of<"setPartitionLeader">, context: EventContext): EventDraft {
  const before = context.partitionOf(command);
  const epoch = command.leaderEpoch + 1;
  const proposal = before?.leaderProposals.get(command.leader);
  if (command.leader === NO_NODE) {
    return draft(
      2,
      "bad",
      say`${partitionNoun(command)} is offline.`,
      say`No replica in its ISR${isrOf(before)} is available; the first in-sync or eligible replica to return becomes the partition leader.`,
    );
  }
  if (command.unclean) {
    return draft(
      2,
      "bad",
      say`${nodeNoun(command.leader)} is the partition leader of ${partitionNoun(command)}, from outside the ISR.`,
      say`This unclean election starts leader epoch ${epoch} and loses the records that only the ISR had.`,
    );
  }
  return draft(
    2,
    "plain",
    say`${nodeNoun(command.leader)} is the partition leader of ${partitionNoun(command)} in epoch ${epoch}.`,
    proposal?.cause === "leaderLost" && context.isFencedForShutdown(proposal.from)
      ? say`${nodeNoun(proposal.from)} handed it over in a controlled shutdown.`
      : proposal === undefined
        ? []
        : leaderReason(proposal),
  );
}

const isrOf = (partition: PartitionContext | undefined): RichText =>
  partition === undefined ? [] : say` ${nodeSet(partition.metadata.isr)}`;

function isrChanged(command: Of<"updateIsr">, context: EventContext): EventDraft {
  const { nodes, verb } = context.isrChange(command);
  const usualReason =
    verb === "joined"
      ? "it has caught up with the partition leader"
      : nodes.some((node) => context.node(node).isFenced)
        ? "its session expired, so the controller removed it"
        : "it lagged behind the partition leader for too long";
  const reason =
    context.shutdownReason(command) ??
    context.isrReason(command.topic, command.partition, command.isr) ??
    usualReason;
  return draft(
    2,
    verb === "left" ? "warn" : "ok",
    say`${nodeList(nodes)} ${verb} the ISR of ${partitionNoun(command)}.`,
    say`${asSentence(reason)} The ISR is now ${nodeSet(command.isr)}.`,
  );
}
