import { nodeNames } from "../../../base/format.ts";
import { capitalize } from "../../../base/richText.ts";
import type { RequestRecord } from "../../../sim/index.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { AdminCommand, AdminResult } from "../../../wire/index.ts";
import { count, nodeName } from "../../narration/richText.ts";
import { partitionName } from "../eventContext.ts";

/** The work that a request asks of a node, such as "delete topic users", and the same in the past tense. */
type Task = readonly [toDo: string, done: string];

const task = (verb: string, past: string, object: string): Task => [
  `${verb} ${object}`,
  `${past} ${object}`,
];

/** A request and its outcome as the client knows it, such as "n2 deleted topic users." */
export function requestSentence(request: RequestRecord, errorText: string): string {
  const { outcome } = request;
  const node = nodeName(request.node);
  const [toDo, done] = taskOf(request);
  switch (outcome.kind) {
    case "waiting":
      return `The client is waiting for ${node} to ${toDo}.`;
    case "sent":
      return `The client sent a record to ${node}, and expects no response.`;
    case "unanswered":
      return `${node} did not respond to the request to ${toDo}.`;
    case "answered":
      if (outcome.errorCode === ErrorCode.NONE) return `${node} ${done}.`;
      // A change that has timed out may still take effect.
      if (outcome.errorCode === ErrorCode.REQUEST_TIMED_OUT)
        return `The request to ${toDo} timed out on ${node}.`;
      return `${node} could not ${toDo}: ${errorText.replace(/\.$/, "")}.`;
  }
}

function taskOf({ facts, outcome }: RequestRecord): Task {
  const response = outcome.kind === "answered" ? outcome : null;
  switch (facts.kind) {
    case "produce": {
      const record = `a record for ${partitionName(facts.topic, facts.partition)}`;
      return task("acknowledge", "acknowledged", record);
    }
    case "fetch": {
      const name = partitionName(facts.topic, facts.partition);
      const records = some(response?.records.length ?? 0, "record");
      return [`read ${name}`, `returned ${records} from ${name}`];
    }
    case "createTopics":
      return task("create", "created", `topic ${facts.topic}`);
    case "alterConfigs":
      return task("change", "changed", `the settings of ${facts.topic}`);
    case "admin":
      return adminTask(facts.command, response?.result ?? null);
    case "metadata":
      return task("list", "listed", "the brokers and topics");
    case "listOffsets":
      return task("look up", "looked up", "offsets");
    case "initProducerId":
      return task("assign", "assigned", "a producer ID");
    case "group":
      return task("handle", "handled", `${capitalize(facts.api)} for group ${facts.group}`);
    case "transaction":
      return task("handle", "handled", `${capitalize(facts.api)} for ${facts.transactionalId}`);
  }
}

export function adminTask(command: AdminCommand, result: AdminResult | null): Task {
  const rows = result?.rows ?? [];
  const topic = "topic" in command && command.topic !== null ? command.topic : "all topics";
  const name = "partition" in command ? partitionName(topic, command.partition) : topic;
  switch (command.kind) {
    case "clusterStatus":
      return task("report", "reported", "the cluster's status");
    case "health":
      return task("report", "reported", "the cluster's health");
    case "listNodes":
      return task("list", "listed", "the nodes");
    case "listPartitions":
      return task("list", "listed", `the partitions of ${name}`);
    case "isrStatus":
      return task("list", "listed", `the ISRs of ${name}`);
    case "partitionInfo":
      return task("describe", "described", name);
    case "addNode":
      return task("add", "added", `${nodeName(command.node)} to the cluster`);
    case "removeNode":
      return task("remove", "removed", `${nodeName(command.node)} from the cluster`);
    // The controller responds when a move starts, and not when it ends.
    case "reassign":
      return task("accept", "accepted", `the move of ${name} to ${nodeNames(command.replicas)}`);
    case "rebalance":
      return [
        "rebalance the partitions",
        `started ${some(rows.length, "move")} to rebalance the partitions`,
      ];
    case "alterIsr":
      return task("accept", "accepted", `${nodeNames(command.replicas)} as the ISR of ${name}`);
    case "electPreferredLeaders": {
      const elected = some(Number(result?.facts[0]?.value ?? 0), "preferred leader");
      return ["elect the preferred leaders", `elected ${elected}`];
    }
    case "createPartitions":
      return task("expand", "expanded", `${name} to ${some(command.partitionCount, "partition")}`);
    case "alterTopic":
      return task("change", "changed", `the settings of ${name}`);
    case "deleteTopic":
      return task("delete", "deleted", `topic ${name}`);
  }
}

const some = (number: number, noun: string): string =>
  number === 0 ? `no ${noun}s` : count(number, noun, `${noun}s`);
