import type { RunOptions } from "../../machines/options/runOptions.ts";
import { ErrorCode, isRetriable } from "../../wire/index.ts";
import type { ClientRequest, ClientResponse } from "../../wire/index.ts";
import type { ClientHost, ConsumerSettings } from "../clientSide.ts";
import type { HistoryLog } from "../historyLog.ts";
import type { ClientParts, NetworkClient } from "../networkClient.ts";
import type { Fetched, Fetcher, Position } from "./fetcher.ts";
import type { Member } from "./groupMember.ts";

/** The offset to commit for one partition. */
type Progress = Pick<Fetched, "position" | "nextOffset" | "leaderEpoch">;
/** "failed" is final, and "unknown" may succeed on a retry. */
type Outcome = "committed" | "failed" | "unknown";

type GroupSettings = ConsumerSettings & { readonly group: string };

/** Reads and writes a group member's committed offsets. */
export class GroupOffsets {
  readonly #settings: GroupSettings;
  readonly #member: Member;
  readonly #fetcher: Fetcher;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #history: HistoryLog;
  readonly #network: NetworkClient;
  /** The commits that wait for the one in flight, or null if none is in flight. */
  #queued: (() => void)[] | null = null;
  /** The last offset whose failed commit was reported, so that an automatic retry does not report it again. */
  readonly #failed = new WeakMap<Position, number>();

  constructor(settings: GroupSettings, member: Member, fetcher: Fetcher, ...parts: ClientParts) {
    this.#settings = settings;
    this.#member = member;
    this.#fetcher = fetcher;
    [this.#options, this.#host, this.#history, this.#network] = parts;
  }

  get isCommitting(): boolean {
    return this.#queued !== null;
  }

  get #isIncremental(): boolean {
    return this.#settings.groupProtocol === "consumer";
  }

  /** Sends OffsetFetch for the newly assigned partitions. */
  fetchCommitted(): void {
    const { topic, group: groupId } = this.#settings;
    const { nowUs: askedAtUs } = this.#host;
    const { positions } = this.#fetcher;
    // The committed offset takes precedence over auto.offset.reset.
    const unknown = [...positions.values()].filter(({ offset }) => offset < 0);
    for (const position of unknown) position.isInFlight = true;
    const partitions = unknown.map(({ partition }) => ({ topic, partition }));
    // KIP-447: an open transaction may be about to commit later offsets.
    const requireStable = this.#settings.isolationLevel === "read_committed";
    const isCurrent = (): boolean => this.#fetcher.positions === positions;
    this.#send(
      { api: "offsetFetch", groups: [{ groupId, partitions }], requireStable },
      (response) => {
        if (!isCurrent()) return;
        const group = response?.api === "offsetFetch" ? response.groups[0] : undefined;
        const failed = group?.partitions.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
        const errorCode = group?.errorCode || failed?.errorCode;
        if (group === undefined || errorCode !== undefined) {
          if (errorCode !== undefined && errorCode !== ErrorCode.UNSTABLE_OFFSET_COMMIT)
            this.#member.handleCoordinatorError(errorCode);
          return this.#retryLater(isCurrent, () => this.fetchCommitted());
        }
        for (const position of unknown) position.isInFlight = false;
        for (const { partition, committedOffset, committedLeaderEpoch } of group.partitions) {
          const position = positions.get(partition);
          if (position === undefined || committedOffset < 0) continue;
          this.#fetcher.resumeAtCommit(position, committedOffset, committedLeaderEpoch, askedAtUs);
        }
        this.#fetcher.fetch();
      },
    );
  }

  /** Commits all that polls have returned, and calls `then` whether or not that succeeds. */
  commitPositions(then: () => void): void {
    if (this.#queued !== null) return void this.#queued.push(() => this.commitPositions(then));
    // Kafka's consumer for KIP-848 forgets its positions as soon as it is out of the group.
    if (this.#isIncremental && this.#member.generation < 0) return then();
    this.#commit(this.#progress([]), then);
  }

  /** Commits the positions after a poll, and retries until that succeeds or fails for good (Kafka: commitSync). */
  commitPoll(poll: readonly Fetched[], then: (isCommitted: boolean) => void): void {
    this.#commit(this.#progress(poll), (outcome) => {
      if (outcome !== "unknown") return then(outcome === "committed");
      this.#retryLater(
        () => true,
        () => this.commitPoll(poll, then),
      );
    });
  }

  #progress(poll: readonly Fetched[]): readonly Progress[] {
    const polled = new Map(poll.map((fetched) => [fetched.position, fetched]));
    return [...this.#fetcher.positions.values()]
      .map(
        (position): Progress =>
          polled.get(position) ?? {
            position,
            nextOffset: position.offset,
            leaderEpoch: position.lastEpoch,
          },
      )
      .filter(({ position, nextOffset }) => nextOffset >= 0 && nextOffset !== position.committed);
  }

  #commit(progress: readonly Progress[], then: (outcome: Outcome) => void): void {
    const { client, topic, group, instanceId = null } = this.#settings;
    const { generation: generationId, memberId } = this.#member;
    // With KIP-848, a consumer outside its group commits like an operator's tool, which succeeds if the group is empty.
    const isOutside = generationId < 0;
    if (isOutside && (!this.#isIncremental || this.#member.coordinator === null)) {
      this.#reportFailure(progress, null);
      return then("failed");
    }
    if (progress.length === 0) return then("committed");
    const partitions = progress.map(({ position, nextOffset, leaderEpoch }) => ({
      topic,
      partition: position.partition,
      committedOffset: nextOffset,
      committedLeaderEpoch: leaderEpoch,
      metadata: "",
    }));
    const identity = { groupId: group, generationId, memberId, groupInstanceId: instanceId };
    const queued: (() => void)[] = (this.#queued = []);
    this.#send({ api: "offsetCommit", ...identity, partitions }, (response) => {
      this.#queued = null;
      const results = response?.api === "offsetCommit" ? response.partitions : [];
      const errors = new Map(results.map(({ partition, errorCode }) => [partition, errorCode]));
      const rest: Progress[] = [];
      for (const one of progress) {
        const { position, nextOffset: offset } = one;
        const { partition } = position;
        if (errors.get(partition) !== ErrorCode.NONE) rest.push(one);
        else {
          position.committed = offset;
          this.#history.commits.push({
            client,
            group,
            topic,
            partition,
            offset,
            atUs: this.#host.nowUs,
          });
        }
      }
      const errorCode = results.findLast((one) => one.errorCode !== ErrorCode.NONE)?.errorCode;
      const isFinal = errorCode !== undefined && (isOutside || isFinalError(errorCode));
      if (isFinal) this.#reportFailure(rest, errorCode);
      if (errorCode !== undefined) this.#member.handleCoordinatorError(errorCode);
      then(isFinal ? "failed" : rest.length === 0 ? "committed" : "unknown");
      for (const next of queued) next();
    });
  }

  #reportFailure(progress: readonly Progress[], errorCode: ErrorCode | null): void {
    const { client, group, topic } = this.#settings;
    if (progress.every(({ position, nextOffset }) => this.#failed.get(position) === nextOffset))
      return;
    const offsets = progress.map(({ position, nextOffset }) => {
      this.#failed.set(position, nextOffset);
      return { partition: position.partition, offset: nextOffset };
    });
    this.#host.report({ kind: "commitFailed", client, group, topic, errorCode, offsets });
  }

  /** The response is null if the coordinator is unknown or silent. */
  #send(
    request: Extract<ClientRequest, { api: "offsetFetch" | "offsetCommit" }>,
    then: (response: ClientResponse | null) => void,
  ): void {
    const { coordinator } = this.#member;
    if (coordinator === null) return then(null);
    const facts = { kind: "group", api: request.api, group: this.#settings.group } as const;
    this.#network.send(coordinator, request, facts, (reply) => {
      if (reply.kind === "unanswered") this.#member.markCoordinatorUnknown();
      then(reply.kind === "answered" ? reply.response : null);
    });
  }

  #retryLater(isWanted: () => boolean, again: () => void): void {
    this.#host.startTimer(this.#options.clientRetryBackoffUs, () => {
      if (this.#network.isClosed || !isWanted()) return false;
      again();
      return true;
    });
  }
}

/** A member of KIP-848 learns its new epoch from its next heartbeat, and can then commit. */
const isFinalError = (errorCode: ErrorCode): boolean =>
  !isRetriable(errorCode) && errorCode !== ErrorCode.STALE_MEMBER_EPOCH;
