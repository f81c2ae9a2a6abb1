import { capitalize } from "../../../base/richText.ts";
import { topicOfId } from "../../../metadata/clusterMetadata.ts";
import type { ClusterMetadata } from "../../../metadata/clusterMetadata.ts";
import { decodeResponse, errorName, readBatchHeader } from "../../../wire/index.ts";
import type { Request, Response } from "../../../wire/index.ts";
import type { Flight } from "../../../sim/index.ts";
import type { FlightKind, FlightView } from "../../model/network.ts";
import { nodeName } from "../../narration/richText.ts";
import type { TopicPartition } from "../../narration/richText.ts";
import { partitionName } from "../eventContext.ts";

/** A message's description, shared by every panel that shows it. */
export interface MessageFacts extends Pick<
  FlightView,
  "api" | "baseOffset" | "topic" | "batch" | "name"
> {
  readonly kind: FlightKind;
  readonly answer: boolean;
  readonly refused: boolean;
  readonly term: number;
  /** For example "ack of entry 20", without sender and receiver. */
  readonly title: string;
  /** The title without its details, such as "ack". Defaults to the title. */
  readonly noun?: string;
  readonly caption: string;
  /** See `FlightView.lastIndex`. */
  readonly lastIndex?: number | undefined;
}

type Topics = ClusterMetadata["topics"];
type Place = TopicPartition & { readonly topicId?: string };

/** Describes a non-Raft message. `topics` supplies the names of topics that it refers to by id. */
export type DescribePayload = (
  payload: Exclude<Flight["payload"], { kind: "raft" }>,
  topics?: ClusterMetadata["topics"],
) => MessageFacts;

/** Describes a message on a client connection, or a non-Raft message between brokers. */
export function payloadFacts(
  payload: Parameters<DescribePayload>[0],
  topics?: Topics,
): MessageFacts {
  switch (payload.kind) {
    case "request":
    case "clientFrame":
    case "adminRequest":
      return requestFacts(payload.request, topics);
    case "response":
    case "adminResponse":
      return responseFacts(payload.response, topics);
    case "serverFrame": {
      const decoded = decodeResponse(payload.frame, payload.api, payload.apiVersion);
      return decoded.ok ? responseFacts(decoded.response, topics) : UNREADABLE;
    }
    case "program":
    case "unreadableFrame":
      return { ...UNREADABLE, answer: false, title: "malformed frame" };
    case "connectionClosed":
      return { ...UNREADABLE, title: "connection close", caption: "closed" };
  }
}

/** Renames a client's message for the paper's scenarios. */
export function plainFacts(facts: MessageFacts): MessageFacts {
  const { api, answer, refused } = facts;
  if (api === undefined) return facts;
  const [request, response] =
    api === "produce" ? ["record", "acknowledgment"] : ["request", "response"];
  const title = answer ? (refused ? "rejection" : response) : request;
  return { ...facts, noun: title, title, caption: api === "produce" ? title : "" };
}

const UNREADABLE: MessageFacts = {
  kind: "client",
  answer: true,
  refused: true,
  term: 0,
  title: "malformed response",
  caption: "",
};

/** Describes a client, follower or admin request. */
function requestFacts(request: Request, topics?: Topics): MessageFacts {
  const [title, caption] = requestText(request, topics);
  const facts = {
    kind: kindOf(request.api),
    api: request.api,
    answer: false,
    refused: false,
    term: 0,
    noun: apiNoun(request.api),
    title,
    caption,
  };
  const first = request.api === "produce" ? request.partitions[0] : undefined;
  return first === undefined
    ? facts
    : {
        ...facts,
        topic: topicOf(first, topics),
        batch: { partition: first.partition, offset: -1 },
      };
}

function responseFacts(response: Response, topics?: Topics): MessageFacts {
  const code = errorCodeOf(response);
  const first = response.api === "produce" ? response.partitions[0] : undefined;
  const caption = code === 0 ? resultCaption(response) : errorName(code);
  return {
    kind: kindOf(response.api),
    api: response.api,
    answer: true,
    refused: code !== 0,
    term: 0,
    title: `response ${caption === "" ? responseDetail(response) : `"${caption}"`}`,
    caption,
    ...(first !== undefined && code === 0 && { baseOffset: first.baseOffset }),
    ...(first !== undefined && { topic: topicOf(first, topics) }),
    ...fetchedBatch(response),
  };
}

function fetchedBatch(response: Response): Pick<FlightView, "batch"> {
  for (const { partition, records } of response.api === "fetch" ? response.partitions : []) {
    const header = readBatchHeader(records);
    if (header !== null) return { batch: { partition, offset: header.baseOffset } };
  }
  return {};
}

function kindOf(api: Request["api"]): MessageFacts["kind"] {
  if (api === "produce" || api === "fetch") return api;
  if (api === "copyRecords") return "snapshot";
  const isHeartbeat = api === "brokerHeartbeat" || api === "groupHeartbeat" || api === "diskStatus";
  return isHeartbeat ? "heartbeat" : "client";
}

/** Returns a request's title and caption. */
export function requestText(
  request: Request,
  topics?: Topics,
): readonly [title: string, caption: string] {
  switch (request.api) {
    case "produce":
      return [`record for ${places(request.partitions, topics)}`, "record"];
    case "fetch":
      return [`fetch of ${places(request.partitions, topics)}`, ""];
    case "createTopics": {
      const names = request.topics.map(({ topic }) => topic).join(", ");
      return [`request to create topic ${names}`, "create topic"];
    }
    case "copyRecords": {
      const from = readBatchHeader(request.records)?.baseOffset;
      if (from === undefined) return [apiNoun(request.api), ""];
      return [`copy of the records from offset ${from}`, "records"];
    }
    case "endTxn":
      return [apiNoun(request.api), request.committed ? "commit" : "abort"];
    case "writeTxnMarkers":
      return [apiNoun(request.api), request.markers[0]?.committed ? "COMMIT" : "ABORT"];
    case "admin": {
      const words = adminWords(request.command.kind);
      return [`admin command "${words}"`, words];
    }
    default: {
      const group = "groupId" in request ? ` for group ${request.groupId}` : "";
      return [`${apiNoun(request.api)}${group}`, CAPTIONS[request.api] ?? ""];
    }
  }
}

/** Returns the Kafka protocol name, such as "LeaveGroup request". `admin` and `join` are Chronik's own. */
function apiNoun(api: Request["api"]): string {
  if (api === "admin") return "admin command";
  if (api === "join") return "join request";
  return `${capitalize(api)} request`;
}

/** Captions for non-routine requests. */
const CAPTIONS: { readonly [api in Request["api"]]?: string } = {
  joinGroup: "join",
  syncGroup: "sync",
  leaveGroup: "leave",
  offsetCommit: "commit",
};

/** Converts "clusterStatus" to "cluster status". */
export function adminWords(kind: string): string {
  return kind.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

/** Completes the title of a response that has no caption. */
function responseDetail(response: Response): string {
  if (response.api !== "fetch") return `to ${apiNoun(response.api)}`;
  const bytes = response.partitions.reduce((sum, { records }) => sum + records.length, 0);
  return bytes === 0 ? "without records" : `with ${bytes} B of records`;
}

/** The result of a successful response. Returns "" for routine ones. */
function resultCaption(response: Response): string {
  switch (response.api) {
    case "produce":
      return `offset ${response.partitions[0]?.baseOffset ?? -1}`;
    case "createTopics":
      return "created";
    case "copyRecords":
      return `next offset ${response.nextOffset}`;
    case "initProducerId":
      return `producer id ${response.producerId}`;
    case "joinGroup":
      return `generation ${response.generationId}`;
    case "findCoordinator": {
      const node = response.coordinators[0]?.nodeId ?? -1;
      return node > 0 ? `${nodeName(node)} coordinates` : "";
    }
    default:
      return "";
  }
}

/** Returns the first error code in a response, or 0. */
export function errorCodeOf(response: Response) {
  if ("errorCode" in response && response.errorCode !== 0) return response.errorCode;
  return firstError(itemsOf(response));
}

type WithError = Pick<Extract<Response, { api: "join" }>, "errorCode">;

function itemsOf(response: Response): readonly WithError[] {
  switch (response.api) {
    case "produce":
    case "fetch":
    case "listOffsets":
    case "offsetCommit":
      return response.partitions;
    case "createTopics":
      return response.topics;
    case "findCoordinator":
      return response.coordinators;
    case "offsetFetch":
      return response.groups;
    case "leaveGroup":
      return response.members;
    default:
      return [];
  }
}

const firstError = (items: readonly WithError[]) =>
  items.find(({ errorCode }) => errorCode !== 0)?.errorCode ?? 0;

/** Returns "orders-0" or "orders-0 and 2 more". */
function places(partitions: readonly Place[], topics?: Topics): string {
  const first = partitions[0];
  if (first === undefined) return "nothing";
  const more = partitions.length - 1;
  const topic = topicOf(first, topics);
  const name =
    topic === "" ? `partition ${first.partition}` : partitionName(topic, first.partition);
  return more === 0 ? name : `${name} and ${more} more`;
}

/** From version 13, Produce and Fetch have a topic's id instead of its name. Returns "" for an unknown id. */
function topicOf({ topic, topicId = "" }: Place, topics?: Topics): string {
  if (topic !== "" || topics === undefined) return topic;
  return topicOfId(topics, topicId)?.topic ?? "";
}
