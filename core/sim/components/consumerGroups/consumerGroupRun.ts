/**
 * Drives a KIP-848 group on a coordinator of its own. The run decides when the clock reaches a deadline, and when a
 * write is rejected or committed.
 */
import { leaderEpoch } from "../../../base/ids.ts";
import { encodeRecord, toStored } from "../../../broker/groups/consumer/records.ts";
import { GroupCoordinator } from "../../../broker/groups/groupCoordinator.ts";
import type { EpochReason, GroupEvent } from "../../../broker/groups/groupEvent.ts";
import type { AnyGroup } from "../../../broker/groups/shard.ts";
import type { Origin } from "../../../broker/outbox.ts";
import { DEFAULT_TOPIC_CONFIG } from "../../../metadata/index.ts";
import * as wire from "../../../wire/index.ts";
import { apiName, ErrorCode, errorName } from "../../../wire/index.ts";
import type { ClientRequest, ClientResponse, Response } from "../../../wire/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance, Weights } from "../../chance.ts";
import {
  converted,
  difference,
  EMPTY_STATE,
  ownedIds,
  restarted,
  withNames,
} from "../../checkers/consumerGroups/groupState.ts";
import type { Member, Setting, Topics } from "../../checkers/consumerGroups/groupState.ts";
import { GroupWatch } from "../../checkers/consumerGroups/groupWatch.ts";
import { heartbeatErrors, limitedSize } from "../../checkers/consumerGroups/outcomes.ts";
import type { Outcome } from "../../checkers/consumerGroups/outcomes.ts";
import { isResubscribed } from "../../checkers/consumerGroups/transitions.ts";
import { ANY, resultOf, REVEALING, verdictOf } from "../../checkers/consumerGroups/verdicts.ts";
import type { Verdict } from "../../checkers/consumerGroups/verdicts.ts";
import { assertNoProblem } from "../componentRun.ts";
import { dispatch } from "../coordinator/dispatch.ts";
import * as requests from "./groupRequests.ts";
import { GROUP, GroupClients, TOPICS } from "./groupRequests.ts";
import type { Versions } from "./groupRequests.ts";
import { CLASSIC_RECORD, MemoryTopic, typeOf } from "./memoryTopic.ts";

const BATCH_BYTES_MAX = 1_000_000;
const EPOCH_RECORD = 3;
const PATTERN_RECORD = 16;
const TIMEOUTS: readonly Setting["config"][] = [
  {},
  { groupConsumerSessionTimeoutMs: 900, groupConsumerHeartbeatIntervalMs: 600 },
  { groupConsumerSessionTimeoutMs: 900, groupConsumerHeartbeatIntervalMs: 900 },
  { groupForcedSessionTimeoutMs: 900, groupForcedRebalanceTimeoutMs: 400 },
  { groupForcedSessionTimeoutMs: 900, groupConsumerHeartbeatIntervalMs: 100 },
];
const GROUP_CONFIGS = ["consumer.heartbeat.interval.ms", "consumer.session.timeout.ms"] as const;

/** A request that waits for its response. */
interface Pending extends Verdict {
  readonly request: ClientRequest;
  readonly header: wire.RequestHeader;
  /** The end of the log after the request was handled. */
  readonly endOffset: number;
}

const MOVES: Weights<(run: ConsumerGroupRun) => void> = [
  ...requests.GROUP_REQUESTS,
  [requests.invalidHeartbeat, 8],
  [requests.rebalance, 6],
  [(run) => run.commitInTransaction(), 4],
  [(run) => run.tick(), 10],
  [(run) => run.changeTopic(run.pick(TOPICS)), 5],
  [(run) => run.configure(), 1],
  [(run) => run.exhaustPatternBudget(), 2],
  [(run) => run.fillLog(), 3],
  [(run) => run.failOver(), 3],
];

export function playConsumerGroup(chance: Chance): void {
  new ConsumerGroupRun(chance).play();
}

class ConsumerGroupRun extends GroupClients {
  stepCount = 0;
  readonly #clock = { nowUs: 1_000_000, wallOffsetUs: 0 };
  readonly #log = new MemoryTopic(GROUP);
  readonly #coordinator: GroupCoordinator;
  readonly #pending = new Map<Origin, Pending>();
  readonly #responses: [Origin, Response][] = [];
  /** The last rise of the group epoch in this step. */
  #bump: Extract<GroupEvent, { kind: "groupEpochBumped" }> | null = null;
  #watch: GroupWatch | undefined;

  constructor(chance: Chance) {
    super(chance, pick(chance, [24, 12, 4]));
    this.#coordinator = new GroupCoordinator({
      clock: this.#clock,
      topic: this.#log,
      random: chance.below,
      initialRebalanceDelayMs: 0,
      timeouts: { groupMinSessionTimeoutMs: 0, ...pick(chance, TIMEOUTS) },
      respond: this.#respond,
      emit: (event) => {
        if (event.kind === "groupEpochBumped") this.#bump = event;
      },
    });
  }

  get group(): AnyGroup | undefined {
    return this.#coordinator.find(GROUP);
  }

  get topics(): Topics {
    return this.#log.topics;
  }

  get #setting(): Setting {
    const { topics, groupConfigs, batchBytesMax } = this.#log;
    const config = this.#coordinator.timeouts;
    return { nowUs: this.#clock.nowUs, topics, config, groupConfigs, batchBytesMax };
  }

  /** Many runs are short, because only their start converts a classic group with complete assignments. */
  play(): void {
    for (const topic of TOPICS.slice(0, this.chance.between(1, 3))) this.changeTopic(topic);
    const first = this.pick([requests.join, requests.formClassicGroup]);
    for (const move of [first, first, first, requests.join, requests.rebalance]) move(this);
    this.#playMoves(this.pick([0, 4, 16, 64]));
    this.failOver();
    this.#loadSecondOwner();
  }

  #playMoves(count: number): void {
    for (let left = count; left > 0; left--) {
      weighted(this.chance, MOVES)(this);
      if (this.oneIn(2)) this.#commit();
    }
  }

  #report(cause: string, problem: string | null): void {
    assertNoProblem(`after ${cause},`, problem && withNames(problem, this.topics));
  }

  // Requests.

  send(sent: ClientRequest, [from, upTo]: Versions = []): void {
    const { minVersion, maxVersion } = wire.ALL_API_VERSIONS.find(({ api }) => api === sent.api)!;
    const last = upTo ?? maxVersion;
    const apiVersion = this.oneIn(2) ? last : this.chance.between(from ?? minVersion, last);
    const clientId = this.usually<string>("client", "another client");
    const frame = wire.encodeRequest(sent, { apiVersion, clientId, correlationId: 1 });
    const decoded = wire.decodeRequest(frame);
    if (!decoded.ok) return;
    const { request, header } = decoded;
    const isHeartbeat = request.api === "consumerGroupHeartbeat";
    // Some subscriptions just fit the size limit, or just exceed it.
    const isTight = (isHeartbeat || request.api === "joinGroup") && this.oneIn(10);
    this.#log.batchBytesMax = isTight
      ? limitedSize(request, clientId) - this.chance.below(2)
      : BATCH_BYTES_MAX;
    const [known, found] = [this.#watch, this.group];
    const classic = found?.type === "consumer" ? undefined : found;
    const blank = classic && isHeartbeat ? converted(classic, this.topics) : EMPTY_STATE;
    const wasSaved = known?.state.isSaved ?? true;
    // Only a routine heartbeat must not write a record again, because members send one every few seconds.
    const mayRepeat = !isHeartbeat || request.memberEpoch <= 0 || !wasSaved || known?.mayLag;
    const origin = { kind: "client", connection: ++this.stepCount, clientId, apiVersion } as const;
    dispatch({ groups: this.#coordinator, out: { respond: this.#respond } }, origin, request);
    const context = { ...this.#setting, apiVersion, clientId, clientHost: "" };
    let verdict: Verdict;
    if (isHeartbeat && request.groupId !== GROUP) {
      const errors = [
        ErrorCode.NOT_COORDINATOR,
        ...heartbeatErrors(request, { ...context, newMemberId: "" }),
      ];
      verdict = { outcome: { errors }, problem: null };
    } else verdict = verdictOf(request, known, { classic, blank }, this.group, context);
    const { outcome, watch = known, problem } = verdict;
    this.#watch = watch;
    if (outcome !== ANY)
      this.#pending.set(origin, { ...verdict, request, header, endOffset: this.#log.endOffset });
    const repeated = mayRepeat ? undefined : this.#log.written.find((one) => one.isRepeated);
    const cause = `${apiName(request.api)} was handled`;
    this.#checkResponses();
    this.#report(cause, problem);
    if (repeated) this.#report(cause, `a record of type ${repeated.type} was written again`);
    this.#endStep(cause, wasSaved, outcome, () => "memberLeft");
  }

  commitInTransaction(): void {
    const producer = { transactionalId: "x", producerId: 0, producerEpoch: 0 };
    this.send({ api: "txnOffsetCommit", ...producer, ...requests.anyCommit(this) }, [3]);
  }

  wait(until: "arrived" | "calm" | "generationFormed"): void {
    if (until !== "arrived") this.#commit();
    if (until === "generationFormed") this.#tickAt(this.#clock.nowUs + 1_000);
  }

  readonly #respond = (origin: Origin, response: Response): void => {
    this.#responses.push([origin, response]);
  };

  /** Completes all writes, now and then with an error, after which no request may still wait. */
  #commit(): void {
    const log = this.#log;
    log.highWatermark = log.endOffset;
    log.result = this.oneIn(8) ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND : ErrorCode.NONE;
    this.#coordinator.completePending();
    this.#checkResponses();
    log.result = ErrorCode.NONE;
    for (const { request } of this.#pending.values())
      this.#report("all writes were complete", `${apiName(request.api)} had no response`);
  }

  #checkResponses(): void {
    for (const [origin, response] of this.#responses.splice(0)) {
      const pending = this.#pending.get(origin);
      if (pending === undefined) continue;
      this.#pending.delete(origin);
      const { apiVersion } = pending.header;
      const frame = wire.encodeResponse(pending.header, response as ClientResponse);
      const decoded = wire.decodeResponse(frame, pending.request.api, apiVersion);
      const problem = decoded.ok
        ? responseProblem(pending, decoded.response, this.#log)
        : "the response was malformed";
      this.#report(`${apiName(pending.request.api)} was handled`, problem);
    }
  }

  // Time and faults.

  /** Often stops at the next deadline, or just before it. */
  tick(): void {
    const { nowUs } = this.#clock;
    const deadlinesUs = this.roster.flatMap(deadlinesOf);
    const dueUs = deadlinesUs.length > 0 ? Math.min(...deadlinesUs) : nowUs;
    this.#tickAt(Math.max(nowUs, this.pick([nowUs + 1_000, nowUs + 50_000, dueUs - 1, dueUs])));
  }

  #tickAt(nowUs: number): void {
    const cause = "the timeouts were checked";
    this.#clock.nowUs = nowUs;
    this.#coordinator.tick();
    const outcome = this.#watch?.tick(this.#setting) ?? {};
    this.#report(cause, this.#watch?.step(outcome, this.#setting, false) ?? null);
    this.#endStep(cause, true, outcome, (one) =>
      one.sessionDeadlineUs <= nowUs ? "sessionEnded" : "memberFenced",
    );
    const { roster } = this;
    if (!this.#log.isFull && roster.length > 0 && roster.every((one) => one.metadata.classic))
      this.#report(cause, "the group still had not become a classic one");
  }

  changeTopic(topic: string): void {
    const topics = new Map(this.topics);
    const known = topics.get(topic);
    const topicId = known?.topicId ?? `${this.chance.below(2 ** 30)}`.padStart(32, "0");
    const partitionCount = (known?.partitionCount ?? 0) + this.chance.between(1, 6);
    const placement = { replicationFactor: 1, assignment: null, config: DEFAULT_TOPIC_CONFIG };
    topics.set(topic, { topic, topicId, partitionCount, ...placement });
    if (known && (partitionCount > 9 || this.oneIn(2))) topics.delete(topic);
    this.#log.topics = topics;
  }

  configure(): void {
    const name = this.pick(GROUP_CONFIGS);
    this.#log.groupConfigs = { ...this.#log.groupConfigs, [name]: this.pick(["600", "900"]) };
  }

  /** Other groups share the budget, which the next tick renews. */
  exhaustPatternBudget(): void {
    if (this.#watch) this.#watch.group.shard.context.patternBudget.steps = 0;
  }

  fillLog(): void {
    this.#log.isFull = true;
    this.pick([requests.leave, requests.classicJoin])(this);
    this.#playMoves(this.chance.below(4));
    if (this.oneIn(2)) this.tick();
    this.#log.isFull = false;
  }

  // The log.

  /** `mustSave` is false while an earlier write may wait for the next tick. */
  #endStep(
    cause: string,
    mustSave: boolean,
    outcome: Outcome,
    removalOf: (member: Member) => EpochReason,
  ): void {
    const { group } = this;
    const log = this.#log;
    if (this.#watch?.group !== group) this.#watch = undefined;
    if (this.#watch && this.#bump)
      this.#report(cause, reasonProblem(this.#bump, outcome, removalOf));
    if (group?.type !== "consumer" || group.records.isSaved)
      this.#report(cause, logProblem(group, log));
    else if (mustSave && !log.isFull) this.#report(cause, "the group had not written its changes");
    this.#bump = null;
    log.written = [];
  }

  /** A new coordinator continues from the same state, and gives every member full timeouts. */
  failOver(): void {
    const watch = this.#watch;
    if (!watch?.state.isSaved) return;
    const byId = (members: readonly Member[]): object =>
      new Map(members.map((one) => [one.memberId, deadlinesOf(one)]));
    const members = this.roster.map((one) => restarted(one, this.#setting));
    const due = { state: watch.group.durableState, deadlinesUs: byId(members) };
    this.#load();
    const loaded = { state: this.group?.durableState, deadlinesUs: byId(this.roster) };
    this.#report("a failover", difference("the group", loaded, due));
  }

  /** After an unclean election, two members may own a partition. The new coordinator must remove one. */
  #loadSecondOwner(): void {
    const { roster } = this;
    const owner = roster.find((one) => ownedIds(one).length > 0);
    if (owner === undefined || !this.#watch?.state.isSaved) return;
    this.#log.store(encodeRecord("member", GROUP, "twin", owner.metadata));
    this.#log.store(encodeRecord("current", GROUP, "twin", toStored(owner.current)));
    this.#load();
    const cause = "an unclean election";
    const { length } = this.roster;
    if (length !== roster.length) this.#report(cause, `the group had ${length} members`);
    this.#tickAt(this.#clock.nowUs);
  }

  #load(): void {
    this.#commit();
    this.#log.leaderEpoch = leaderEpoch(this.#log.leaderEpoch + 1);
    const { group } = this;
    this.#watch = group?.type === "consumer" ? new GroupWatch(group) : undefined;
  }
}

const deadlinesOf = (one: Member): number[] => [one.sessionDeadlineUs, one.rebalanceDeadlineUs];

function responseProblem(
  pending: Pending,
  response: ClientResponse,
  log: MemoryTopic,
): string | null {
  const { request, outcome, state, sender, endOffset } = pending;
  const { errors = [ErrorCode.NONE] } = outcome;
  const errorCode = resultOf(response);
  if (
    response.api === "syncGroup" &&
    errorCode !== ErrorCode.NONE &&
    response.assignment.length > 0
  )
    return "the response had both an error and an assignment";
  const hasFailed = state?.isSaved === false || log.result !== ErrorCode.NONE;
  if (errorCode === undefined || (hasFailed && errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE))
    return null;
  if (!errors.includes(errorCode))
    return `the result was ${errorName(errorCode)} instead of ${errorName(errors[0]!)}`;
  if (
    errorCode === ErrorCode.NONE &&
    REVEALING.has(request.api) &&
    (hasFailed || log.highWatermark < endOffset)
  )
    return "the response left before the group's records were committed";
  if (request.api === "consumerGroupHeartbeat" && response.api === request.api) {
    const culprits = new Map<ErrorCode, string | number | null>([
      [ErrorCode.GROUP_ID_NOT_FOUND, request.groupId],
      [ErrorCode.FENCED_MEMBER_EPOCH, request.memberEpoch],
      [ErrorCode.UNRELEASED_INSTANCE_ID, request.instanceId],
      [ErrorCode.INVALID_REGULAR_EXPRESSION, request.subscribedTopicRegex],
    ]);
    const culprit = culprits.get(errorCode);
    if (culprit && !response.errorMessage?.includes(`${culprit}`))
      return `the message for ${errorName(errorCode)} did not mention ${culprit}`;
  }
  return outcome.check?.(response, sender) ?? null;
}

/** The event for a new group epoch names its cause. */
function reasonProblem(
  { reason, memberId }: { readonly reason: EpochReason; readonly memberId: string },
  { mover, removed = [], isRequested }: Outcome,
  removalOf: (member: Member) => EpochReason,
): string | null {
  const causes = new Map(removed.map((one) => [one.memberId, removalOf(one)]));
  if (removed.length === 0 && !(mover && isResubscribed(mover)))
    causes.set("", isRequested ? "requested" : "topicsChanged");
  if (mover) {
    const { member } = mover;
    const isNew = member.current.previousEpoch < 0;
    causes.set(member.memberId, isNew ? "memberJoined" : "subscriptionChanged");
  }
  return causes.get(memberId) === reason
    ? null
    : `the new epoch was attributed to ${reason} of ${memberId || "no member"}`;
}

/** The log must hold exactly the records of the group, because compaction keeps any that lacks a tombstone. */
function logProblem(group: AnyGroup | undefined, { stored, written }: MemoryTopic): string | null {
  const types = Array.from(stored.values(), typeOf);
  const classicCount = types.filter((type) => type === CLASSIC_RECORD).length;
  const subject = "the compacted log";
  const actual = { consumerRecords: types.length - classicCount, classicRecords: classicCount };
  if (group?.type !== "consumer")
    return difference(subject, actual, { ...actual, consumerRecords: 0 });
  const hasWritten = (type: number): boolean => written.some((one) => one.type === type);
  if (hasWritten(PATTERN_RECORD) && !hasWritten(EPOCH_RECORD))
    return "a pattern matched other topics in the same group epoch";
  const patterns = new Set(
    Array.from(group.roster.values(), (one) => one.metadata.pattern).filter(Boolean),
  );
  // The group has its two epochs, and each member its metadata, its target and its current assignment.
  const consumerRecords = 2 + 3 * group.roster.size + patterns.size;
  return difference(subject, actual, { consumerRecords, classicRecords: 0 });
}
