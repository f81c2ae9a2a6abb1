import { NO_NODE } from "../../base/ids.ts";
import type { PartitionMetadata } from "../../metadata/clusterMetadata.ts";
import type { MetadataCommand } from "../../metadata/command.ts";
import type { Entry } from "../../raft/message.ts";
import type { EntryCommand } from "../cluster/commands.ts";
import type { EntryGroupView, EntryLabelView, LogCellView } from "../model/log.ts";
import { commandText, entryFacts, entryWord } from "./commandText.ts";
import { nodeName, plainText, spelled } from "./richText.ts";

/** An entry in a few words. It names the command and claims no result, because the entry may never be committed. */
export interface EntryCaption extends Pick<EntryGroupView, "word" | "weight" | "text"> {
  /** Follows a count. Entries with the same plural are folded into one group. */
  readonly plural: string;
}

type Wording = readonly [weight: number, plural: string, ...text: EntryGroupView["text"]];

const [MINOR, ROUTINE, STEP, RESULT] = [0, 1, 2, 3];

const CHANGE_NAMES: Readonly<Record<NonNullable<LogCellView["change"]>, string>> = {
  learners: "Learner",
  enterJoint: "Old and new voters",
  leaveJoint: "New voters only",
  removal: "Remove member",
  voters: "Voter",
  none: "No-op",
};

/** The words that would be unclear in a cell of their own. */
const LABEL_WORDS: Readonly<Record<string, string>> = {
  isr: "ISR",
  node: "add",
  broker: "register",
  topic: "create",
  more: "expand",
  start: "trim",
};

/** Labels an entry's cell. `command` is the decoded entry. */
export function entryLabel(
  entry: Parameters<typeof entryFacts>[0],
  command: EntryCommand | null,
): EntryLabelView {
  if (command?.kind === "allocateProducerIds") return ["producer", "IDs"];
  const { subject = "" } = entryFacts(entry, command);
  const word = entryWord(entry, command);
  const number = command !== null && "partition" in command ? `-${command.partition}` : "";
  return [LABEL_WORDS[word] ?? word, subject + number];
}

const names = (nodes: readonly number[]): string =>
  nodes
    .toSorted((a, b) => a - b)
    .map(nodeName)
    .join(", ");

/** Describes a new leader's no-op, a membership change or records. `offset` is that of the first record, once applied. */
export function raftCaption(
  entry: Entry,
  command: EntryCommand | null,
  offset: number | undefined,
): EntryCaption {
  const { command: word, change, subject = "" } = entryFacts(entry, command);
  if (change !== undefined) {
    const text = `${CHANGE_NAMES[change]} ${subject}`.trim();
    return caption(word, [ROUTINE, `× ${text}`, text]);
  }
  if (command?.kind !== "records")
    return caption(word, [ROUTINE, "no-ops of new Raft leaders", `No-op of term ${entry.term}`]);
  const { length } = command.names;
  if (length === 0) return caption("expiry", [MINOR, "producer expiries", "Producer expiry"]);
  const place = offset === undefined ? "" : ` ${length === 1 ? "at" : "from"} offset ${offset}`;
  const text: EntryGroupView["text"] =
    length === 1 ? ["Record ", subject, place] : [`${length} records${place}`];
  return caption("record", [RESULT, "batches of records", ...text]);
}

/** Describes a command by its difference from the metadata of its partition `before` it. */
export function commandCaption(
  command: MetadataCommand,
  before: PartitionMetadata | undefined,
): EntryCaption {
  const word = entryWord({ type: "EntryNormal" }, command);
  if (command.kind === "reportPartitionLeader") {
    const { topic, partition, leader } = command;
    if (before?.leader === leader)
      return caption("report", [MINOR, "leaders’ reports", "", topic, `-${partition}: report`]);
  }
  return caption(word, wordingOf(command, before));
}

/** Describes a command that the state machine rejected. */
export const staleCaption = ({ word }: EntryCaption): EntryCaption =>
  caption(word, [MINOR, "without effect", "No effect"]);

/** A small count is spelled out, because it follows the entries' indexes. */
export function pluralText(count: number, plural: string): string {
  const number = plural.startsWith("×") ? String(count) : spelled(count);
  return `${number.charAt(0).toUpperCase()}${number.slice(1)} ${plural}`;
}

const caption = (word: string, [weight, plural, ...text]: Wording): EntryCaption => ({
  word,
  weight,
  plural,
  text,
});

function wordingOf(command: MetadataCommand, before: PartitionMetadata | undefined): Wording {
  const node = "node" in command ? nodeName(command.node) : "";
  const topic = "topic" in command ? command.topic : "";
  const number = "partition" in command ? `-${command.partition}` : "";
  const ofPartition = (weight: number, plural: string, text: string): Wording => [
    weight,
    plural,
    "",
    topic,
    `${number}: ${text}`,
  ];
  switch (command.kind) {
    case "fenceBroker":
      return [STEP, `× fence ${node}`, `Fence ${node}`];
    case "unfenceBroker":
      return [STEP, `× unfence ${node}`, `Unfence ${node}`];
    case "registerBroker":
      return [ROUTINE, "brokers register", `Register ${node}`];
    case "admitNode":
      return [ROUTINE, "admissions", `Admit ${node}`];
    case "addNode":
      return [RESULT, "new nodes", `Add ${node}`];
    case "removeNode":
      return [RESULT, `× remove ${node}`, `Remove ${node}`];
    case "createTopic":
      return [RESULT, "new topics", "Create ", topic];
    case "deleteTopic":
      return [RESULT, "topic deletions", "Delete ", topic];
    case "assignPartition":
      return ofPartition(STEP, "partitions get replicas", `replicas ${names(command.replicas)}`);
    case "setPartitionLeader":
      return command.leader === NO_NODE
        ? ofPartition(RESULT, "partitions: no leader", "no leader")
        : ofPartition(RESULT, "new leaders", `leader ${nodeName(command.leader)}`);
    case "reportPartitionLeader":
      return ofPartition(RESULT, "election results", `elected ${nodeName(command.leader)}`);
    case "updateIsr": {
      const old = before?.isr ?? [];
      const added = command.isr.filter((one) => !old.includes(one));
      const removed = old.filter((one) => !command.isr.includes(one));
      const change = removed.length > 0 ? `without ${names(removed)}` : `with ${names(added)}`;
      return added.length + removed.length === 0
        ? ofPartition(MINOR, "unchanged ISRs", "same ISR")
        : ofPartition(STEP, `ISRs ${change}`, `ISR ${change}`);
    }
    case "reassignPartition":
      return ofPartition(RESULT, "moves start", `move to ${names(command.replicas)}`);
    case "prepareVoters":
      return ofPartition(ROUTINE, "changes of voters", "change voters");
    case "completeReassignment":
      return ofPartition(RESULT, "moves end", "end of move");
    default: {
      const plural = `× ${entryWord({ type: "EntryNormal" }, command)}`;
      return [ROUTINE, plural, "", plainText(commandText(command))];
    }
  }
}
