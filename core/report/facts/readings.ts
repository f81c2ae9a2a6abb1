import { cached } from "../../base/maps.ts";
import { ErrorCode, readBatchHeader, splitBatches } from "../../wire/index.ts";
import { OWN_CLIENT_ID } from "../../clients/requests/exchange.ts";
import { isRequest } from "./clientRequests.ts";
import type { SentRequest } from "./clientRequests.ts";
import type { Member } from "./members.ts";
import type { PartitionLog, PartitionLogs } from "./partitionLogs.ts";
import { committedAtUs } from "./transactions.ts";
import type { TransactionChange } from "./transactions.ts";

/** The fetches and commits of one group, or of one consumer without a group, in one partition. */
export interface Reading {
  /** The group ID, or the client ID of a consumer without a group. */
  readonly name: string;
  readonly isGroup: boolean;
  readonly log: PartitionLog;
  /** Both are in the order in which they were sent. */
  readonly fetches: Fetch[];
  readonly commits: Commit[];
}

export interface Fetch {
  readonly request: SentRequest<"fetch">;
  readonly fromOffset: number;
  /** Exclusive. Equal to `fromOffset` if no records reached the client. */
  readonly toOffset: number;
  /** 0 without a response. */
  readonly logStartOffset: number;
  /** Whether the client had just looked up `fromOffset` as the end of the log. */
  readonly isFromLatest: boolean;
}

type CommitRequest = SentRequest<"offsetCommit" | "txnOffsetCommit">;

export interface Commit {
  /** Offsets in a transaction count as sent when the transaction is committed. */
  readonly request: CommitRequest;
  readonly offset: number;
  /** Null without a response. */
  readonly errorCode: ErrorCode | null;
  /** Whether the coordinator stored the offset. */
  readonly isStored: boolean;
}

/** The ListOffsets timestamp that requests the end of the log. */
const LATEST = -1;

export function collectReadings(
  requests: readonly SentRequest[],
  members: readonly Member[],
  logs: PartitionLogs,
  transactionChanges: readonly TransactionChange[],
): readonly Reading[] {
  const readings = new Readings(members, logs);
  for (const request of requests) {
    if (isRequest(request, "offsetCommit")) readings.committed(request);
    else if (isRequest(request, "txnOffsetCommit")) {
      const sentAtUs = committedAtUs(request, transactionChanges);
      if (sentAtUs !== null) readings.committed({ ...request, sentAtUs });
    } else if (request.client === OWN_CLIENT_ID) continue;
    else if (isRequest(request, "fetch")) readings.fetched(request);
    else if (isRequest(request, "listOffsets")) readings.listed(request);
  }
  return [...readings.all.values()];
}

class Readings {
  readonly all = new Map<string, Reading>();
  readonly #members: readonly Member[];
  readonly #logs: PartitionLogs;
  /** The member that each connection fetches for. */
  readonly #owners = new Map<number, Member>();
  /** The last fetch of each member from each node. */
  readonly #lastFetches = new Map<string, SentRequest<"fetch">>();
  /** The end offset that each client last looked up in each partition, until it fetches from there. */
  readonly #latest = new Map<string, number>();

  constructor(members: readonly Member[], logs: PartitionLogs) {
    this.#members = members;
    this.#logs = logs;
    for (const { group, assignments } of members) {
      for (const log of assignments.flatMap((one) => one.logs)) this.#open(group, true, log);
    }
  }

  committed(request: CommitRequest): void {
    for (const { committedOffset: offset, ...place } of request.body.partitions) {
      const log = this.#logs.find(place, request.sentAtUs);
      if (log === undefined) continue;
      const { errorCode = null } =
        request.response?.partitions.find((one) => isSame(one, log)) ?? {};
      const isStored = errorCode === null ? request.isCommitted : errorCode === ErrorCode.NONE;
      const commit = { request, offset, errorCode, isStored };
      this.#open(request.body.groupId, true, log).commits.push(commit);
    }
  }

  listed({ client, body, response }: SentRequest<"listOffsets">): void {
    for (const { topic, partition, timestampMs } of body.partitions) {
      const result = response?.partitions.find(
        (one) => one.topic === topic && one.partition === partition,
      );
      if (timestampMs !== LATEST || result === undefined) continue;
      this.#latest.set(`${client} ${topic} ${partition}`, result.offset);
    }
  }

  fetched(request: SentRequest<"fetch">): void {
    const { client, body, response, sentAtUs } = request;
    for (const wanted of body.partitions) {
      const log = this.#logs.find(wanted, sentAtUs);
      if (log === undefined) continue;
      const result = response?.partitions.find((one) => isSame(one, log));
      if (result !== undefined && result.errorCode !== ErrorCode.NONE) continue;
      const fromOffset = wanted.fetchOffset;
      const group = this.#ownerOf(request, log, fromOffset)?.group;
      this.#open(group ?? client, group !== undefined, log).fetches.push({
        request,
        fromOffset,
        toOffset: Math.max(fromOffset, batchesEndOffset(result?.records)),
        logStartOffset: result?.logStartOffset ?? 0,
        isFromLatest: this.#latest.get(`${client} ${log.topic} ${log.partition}`) === fromOffset,
      });
    }
  }

  /**
   * A fetch names no group, and consumers often share a default client ID. Its connection belongs to the
   * member with this client ID and partition that is not already fetching on another connection.
   */
  #ownerOf(
    request: SentRequest<"fetch">,
    log: PartitionLog,
    fromOffset: number,
  ): Member | undefined {
    const { socket, client, node, sentAtUs } = request;
    const rank = (member: Member): number => {
      const last = this.#lastFetches.get(`${member.memberId} ${node}`);
      const isBusy = last !== undefined && last.endedAtUs > sentAtUs;
      const { fetches, commits } = this.#open(member.group, true, log);
      const isNext = fromOffset === (commits.at(-1)?.offset ?? fetches.at(-1)?.toOffset);
      const isFree = last === undefined || last.closedBy !== null;
      return 8 * +member.sockets.has(socket) + 4 * +!isBusy + 2 * +isFree + +isNext;
    };
    const known = this.#owners.get(socket);
    const isCurrent = known !== undefined && (known.left?.atUs ?? Infinity) > sentAtUs;
    const candidates = isCurrent
      ? []
      : this.#members.filter((one) => one.client === client && owns(one, log, sentAtUs));
    const owner =
      candidates
        .filter(({ group }) => group === (known?.group ?? group))
        .toSorted((a, b) => rank(b) - rank(a))[0] ?? known;
    if (owner === undefined) return undefined;
    this.#owners.set(socket, owner);
    this.#lastFetches.set(`${owner.memberId} ${node}`, request);
    return owner;
  }

  #open(name: string, isGroup: boolean, log: PartitionLog): Reading {
    const id = `${isGroup} ${log.topicId} ${log.key} ${name}`;
    return cached(this.all, id, () => ({ name, isGroup, log, fetches: [], commits: [] }));
  }
}

/** Compares by name, because a member keeps its assignment when a topic is created again. */
function owns({ assignments, left }: Member, { key }: PartitionLog, atUs: number): boolean {
  if (left?.how === "left" && left.atUs < atUs) return false;
  const assigned = assignments.findLast((one) => one.atUs <= atUs);
  return assigned?.logs.some((log) => log.key === key) ?? false;
}

const isSame = (
  one: { readonly topic: string; readonly topicId?: string; readonly partition: number },
  log: PartitionLog,
): boolean =>
  one.partition === log.partition && (one.topic === log.topic || one.topicId === log.topicId);

/** The offset after the last batch, or 0 if there is none. */
function batchesEndOffset(records: Uint8Array | undefined): number {
  const split = records === undefined ? null : splitBatches(records);
  const last = split?.ok === true ? split.batches.at(-1) : undefined;
  return last === undefined ? 0 : (readBatchHeader(last)?.lastOffset ?? -1) + 1;
}
