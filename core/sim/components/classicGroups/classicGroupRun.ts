/**
 * Drives a classic group and its offsets on a coordinator of its own, because a request through
 * a cluster costs many times as much, and few meet a failed write, a failover or an expiry.
 */
import { leaderEpoch } from "../../../base/ids.ts";
import { wallClockMs } from "../../../broker/clock.ts";
import type { Group } from "../../../broker/groups/group.ts";
import { partitionKey } from "../../../metadata/index.ts";
import { apiName, ErrorCode } from "../../../wire/index.ts";
import type { ClientRequest } from "../../../wire/index.ts";
import { encodeMarker } from "../../../wire/recordBatch.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import {
  responseProblem,
  resultName,
  stateProblem,
} from "../../checkers/classicGroups/comparisons.ts";
import { SpecifiedGroup } from "../../checkers/classicGroups/specifiedGroup.ts";
import type { Observed, Outcome } from "../../checkers/classicGroups/specifiedGroup.ts";
import * as specified from "../../checkers/classicGroups/specifiedRequests.ts";
import { show } from "../../checkers/coordinatorState.ts";
import { YEAR_2000_MS } from "../../checkers/offsets/expiryRules.ts";
import type { Answered, Served } from "../../checkers/requests/servedRequests.ts";
import { assertNoProblem } from "../componentRun.ts";
import { anyJoin, anySender, anySync } from "./randomRequests.ts";
import { ScratchCoordinator } from "./scratchCoordinator.ts";
import { GROUP_ID, PARTITIONS, SpecifiedOffsets, TOPIC } from "./specifiedOffsets.ts";

const { NONE, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE } = ErrorCode;
const STEP_COUNT = 100;
const MINUTE_US = 60_000_000;
const TICKS_US = [100_000, 100_000, 500_000];

/** The weight of each step in a run that is about members, about both members and offsets, or about offsets. */
const STEPS = [
  ["advance", [40, 20, 1]],
  ["join", [12, 3, 2]],
  ["rejoin", [8, 2, 0]],
  ["sync", [2, 1, 0]],
  ["leave", [4, 2, 1]],
  ["commit", [0, 7, 8]],
  ["endTransaction", [0, 2, 4]],
  ["deleteGroup", [0, 1, 3]],
  ["recreateTopic", [0, 1, 2]],
  ["age", [0, 8, 10]],
  ["tick", [8, 2, 2]],
  ["replicate", [6, 12, 16]],
  ["rejectWrites", [6, 4, 4]],
  ["failOver", [2, 1, 1]],
] as const;
type Step = (typeof STEPS)[number][0];

/** A write that ends when the log is replicated up to `end`. */
interface Write {
  readonly end: number;
  readonly deadlineUs: number;
  /** Called even after a timeout. */
  readonly apply: () => void;
  done: ((errorCode: ErrorCode) => void) | null;
}

export function playClassicGroup(chance: Chance, played: string[]): void {
  const run = new ClassicGroupRun(chance);
  const mix = chance.below(3);
  const steps = STEPS.map(([step, weights]) => [step, weights[mix]!] as const);
  while (played.length < STEP_COUNT) {
    const step = weighted(chance, steps);
    played.push(step);
    const problem = run.play(step);
    if (problem !== null && run.isAmbiguous) return;
    assertNoProblem("the coordinator", problem);
  }
}

/** Each step acts on the coordinator first, because the specification takes over the choices that are left to it. */
class ClassicGroupRun {
  readonly #chance: Chance;
  readonly #real: ScratchCoordinator;
  readonly #offsets: SpecifiedOffsets;
  #observed: Observed;
  #group: SpecifiedGroup;
  #writes: Write[] = [];
  /** The end of the log before the current step. */
  #endBefore = 0;
  #problem: string | null = null;

  constructor(chance: Chance) {
    const groupInitialRebalanceDelayMs = pick(chance, [0, 150, 250]);
    const config = { groupInitialRebalanceDelayMs, groupMinSessionTimeoutMs: 0 };
    this.#chance = chance;
    this.#real = new ScratchCoordinator(config, chance);
    this.#offsets = new SpecifiedOffsets(this.#real.topic);
    this.#observed = {
      config,
      nowUs: 0,
      actual: undefined,
      usedIds: new Set(),
      owed: new Map(),
      isAmbiguous: false,
      store: (_, done) => this.#write(done),
    };
    this.#group = new SpecifiedGroup(this.#observed);
    this.#observe();
  }

  get isAmbiguous(): boolean {
    return this.#observed.isAmbiguous;
  }

  play(step: Step): string | null {
    this.#observed.isAmbiguous = false;
    this.#endBefore = this.#real.topic.batches.length;
    this[step]();
    const { actual } = this.#observed;
    if (actual === undefined) this.#group = new SpecifiedGroup(this.#observed);
    return (
      this.#problem ??
      this.#responsesProblem() ??
      this.#eventsProblem() ??
      (actual && stateProblem(this.#group, actual, true)) ??
      this.#fetchProblem()
    );
  }

  // Members.

  /** Sends what the group is waiting for, so that later steps meet a stable group. */
  advance(): void {
    const { state, members, issued, assigning } = this.#group;
    if (state === "empty" || (issued.size > 0 && members.every(({ join }) => join))) this.join();
    else if (state === "completingRebalance" && assigning !== null) this.replicate();
    else if (state === "completingRebalance") this.sync();
    else if (state === "stable")
      this[pick(this.#chance, ["sync", "rejoin", "replicate"] as const)]();
    else if (members.some(({ join }) => join === null)) this.rejoin();
    else this.tick();
  }

  join(isNew = true): void {
    const request = anyJoin(this.#group, this.#chance, isNew);
    const versions = request.groupInstanceId === null ? [3, 4] : [8, 9];
    const served = this.#send(request, pick(this.#chance, versions));
    this.#owe(served, specified.join(this.#group, served));
  }

  rejoin(): void {
    this.join(false);
  }

  sync(): void {
    const served = this.#send(anySync(this.#group, this.#chance), 5);
    this.#owe(served, specified.sync(this.#group, served));
  }

  leave(): void {
    const known = { ...anySender(this.#group, this.#chance), reason: null };
    const issued = [...this.#group.issued.keys()].map((memberId) => ({ ...known, memberId }));
    const members = [pick(this.#chance, [known, ...issued])];
    const served = this.#send({ api: "leaveGroup", groupId: GROUP_ID, members }, 5);
    this.#owe(served, specified.leave(this.#group, served));
  }

  // Offsets.

  commit(): void {
    const [chance, group, { clock, topic }] = [this.#chance, this.#group, this.#real];
    const offset = {
      committedOffset: topic.batches.length,
      committedLeaderEpoch: -1,
      metadata: "",
    };
    const place = pick(chance, PARTITIONS);
    const fields = { ...anySender(group, chance), partitions: [{ ...place, ...offset }] };
    const producerId = pick(chance, [undefined, undefined, undefined, 0, 1]);
    const retentionTimeMs = producerId === undefined ? pick(chance, [-1, -1, 0, 900_000]) : -1;
    const producer = { transactionalId: "shop", producerId: producerId ?? -1, producerEpoch: 0 };
    const served =
      producerId === undefined
        ? this.#send({ api: "offsetCommit", ...fields, retentionTimeMs }, 4)
        : this.#send({ api: "txnOffsetCommit", ...fields, ...producer }, 4);
    const errorCode =
      served.api === "offsetCommit"
        ? specified.commit(group, served).errorCode
        : specified.transactionalCommit(group, served);
    if (errorCode !== NONE) return this.#owe(served, { errorCode });
    const commitTimestampMs = wallClockMs(clock);
    const expiry = retentionTimeMs >= 0 && {
      expireTimestampMs: commitTimestampMs + retentionTimeMs,
    };
    const value = { ...offset, ...expiry, commitTimestampMs, topicId: topic.topicId };
    this.#writeOffsets(served, [place.partition], value, producerId);
  }

  endTransaction(): void {
    const { topic, groups } = this.#real;
    const [producerId, isCommit] = [this.#chance.below(2), this.#chance.below(3) > 0];
    const marker = { producerId, isCommit, producerEpoch: 0, coordinatorEpoch: 0, timestampMs: 0 };
    const appended = topic.append(0, encodeMarker(marker));
    if (appended.ok) groups.markerAppended(0, marker, appended);
    this.#write(null, () => this.#offsets.endTransaction(producerId, isCommit));
  }

  deleteGroup(): void {
    const { state, step } = this.#group;
    const served = this.#send({ api: "deleteGroups", groups: [GROUP_ID] }, 2);
    if (step.actual === undefined) this.#owe(served, { errorCode: ErrorCode.GROUP_ID_NOT_FOUND });
    else if (state !== "empty") this.#owe(served, { errorCode: ErrorCode.NON_EMPTY_GROUP });
    else this.#writeOffsets(served, [0, 1], null);
  }

  /** Moves the wall clock forward, or sets it. Nothing has to expire while the log has open writes. */
  age(): void {
    const { clock, topic } = this.#real;
    while (!topic.isReplicated && this.#chance.below(6) > 0) this.replicate();
    const isSet = clock.wallOffsetUs < YEAR_2000_MS * 1_000 && this.#chance.below(3) === 0;
    clock.wallOffsetUs += pick(this.#chance, [4, 7, 13, 16]) * MINUTE_US;
    if (isSet) {
      clock.wallOffsetUs += 1.5 * YEAR_2000_MS * 1_000;
      this.#offsets.realSinceMs = wallClockMs(clock);
    }
    this.tick();
  }

  // Time, the log and the cluster.

  tick(): void {
    const [offsets, { clock, topic, groups }] = [this.#offsets, this.#real];
    const { actual } = this.#observed;
    clock.nowUs += this.#chance.below(32) === 0 ? 5 * MINUTE_US : pick(this.#chance, TICKS_US);
    groups.tick();
    this.#observe();
    for (const write of this.#writes)
      if (clock.nowUs > write.deadlineUs) finish(write, COORDINATOR_NOT_AVAILABLE);
    this.#group.elapse();

    const held = actual?.offsetStore.latest();
    const gone = [0, 1].filter(
      (one) => offsets.latest(one) && !held?.has(partitionKey(TOPIC, one)),
    );
    const { stale, isSweepDue } = offsets;
    const swept = isSweepDue && topic.appendError === NONE ? stale : [];
    if (swept.some((one) => !gone.includes(one)))
      this.#problem ??= "kept an offset of a deleted topic";
    if (swept.length > 0) this.#writeOffsets(null, swept, null);
    offsets.isSweepDue &&= swept.length < stale.length;
    if (actual === undefined) return;

    const hasWritten = topic.batches.length > this.#endBefore;
    const expired = gone.filter((one) => !swept.includes(one));
    const isIdle = topic.isReplicated && topic.appendError === NONE;
    const tick = { nowMs: wallClockMs(clock), expired, isIdle };
    this.#problem ??= offsets.expiryProblem(this.#group, actual, tick);
    if (hasWritten && gone.length === 0 && this.#group.state !== "empty")
      this.#problem ??= "wrote a record without a cause";
    if (isIdle && this.#group.state !== "preparingRebalance" && scansOffsets(this.#real, actual))
      this.#problem ??= "scanned the offsets again although nothing had changed";
  }

  replicate(): void {
    const { topic, groups } = this.#real;
    if (topic.isReplicated) return;
    const end = topic.results.push(NONE);
    groups.completePending();
    this.#observe();
    for (const write of this.#writes.filter((one) => one.end === end)) {
      write.apply();
      finish(write, NONE);
    }
    this.#writes = this.#writes.filter((one) => one.end > end);
    const mismatch = this.#chance.below(4) === 0 ? groups.audit(0) : null;
    if (mismatch) this.#problem ??= `would load another state: ${show(mismatch)}`;
  }

  rejectWrites(): void {
    const { topic } = this.#real;
    topic.appendError = this.#chance.below(4) === 0 ? COORDINATOR_NOT_AVAILABLE : NONE;
  }

  recreateTopic(): void {
    const { topic } = this.#real;
    topic.topicId = this.#chance
      .below(2 ** 30)
      .toString(16)
      .padStart(32, "0");
    topic.topics = new Map();
    this.#offsets.isSweepDue = true;
  }

  /** The broker loses the leadership, and regains it with all its records. */
  failOver(): void {
    const { clock, topic, groups } = this.#real;
    const epoch = topic.leaderEpoch!;
    topic.leaderEpoch = null;
    groups.tick();
    this.#group.assigning = null;
    for (const member of this.#group.members) this.#group.dismiss(member, NOT_COORDINATOR);
    for (const write of this.#writes.splice(0)) {
      write.apply();
      finish(write, NOT_COORDINATOR);
    }
    while (!topic.isReplicated) topic.results.push(NONE);
    topic.leaderEpoch = leaderEpoch(epoch + 1);
    this.#offsets.isSweepDue = true;
    const actual = this.#observe();
    if (actual === undefined) return;
    if (actual.generation > 0) this.#offsets.changedAtMs = actual.offsetStore.changedAtMs;
    else if (this.#offsets.isEmpty) this.#problem ??= "loaded a group that has no records";
    this.#group = SpecifiedGroup.adopt(this.#observed, actual)!;
    for (const member of this.#group.members) {
      const sessionDeadlineUs = clock.nowUs + member.sessionTimeoutMs * 1_000;
      Object.assign(member, { sessionDeadlineUs, isNew: false, hasSynced: true });
    }
  }

  // The specification's side of a step.

  #send<Request extends ClientRequest>(
    request: Request,
    apiVersion: number,
  ): Served<Request["api"]> {
    const served = this.#real.send(request, apiVersion);
    this.#observe();
    return served;
  }

  #observe(): Group | undefined {
    const { clock, groups } = this.#real;
    const actual = groups.find(GROUP_ID) as Group | undefined;
    if (actual && actual !== this.#observed.actual) this.#offsets.changedAtMs = wallClockMs(clock);
    this.#observed = this.#group.step = { ...this.#observed, nowUs: clock.nowUs, actual };
    return actual;
  }

  #owe(served: Served | null, outcome: Outcome | null): void {
    if (served !== null && outcome !== null) this.#observed.owed.set(served, outcome);
  }

  /** Expects the step's first batch. */
  #write(done: Write["done"], apply: Write["apply"] = () => {}): void {
    const { clock, topic } = this.#real;
    if (topic.appendError !== NONE) return done?.(COORDINATOR_NOT_AVAILABLE);
    const deadlineUs = clock.nowUs + topic.writeTimeoutUs;
    this.#writes.push({ end: this.#endBefore + 1, deadlineUs, apply, done });
  }

  #writeOffsets(
    served: Served | null,
    partitions: readonly number[],
    value: Parameters<SpecifiedOffsets["append"]>[1],
    producerId?: number,
  ): void {
    const [offsets, { actual }] = [this.#offsets, this.#observed];
    const written = this.#real.topic.appendError === NONE ? partitions : [];
    const records = written.map((partition) => offsets.append(partition, value, producerId));
    const apply = (): void => {
      for (const applyRecord of records) applyRecord();
      if (actual === this.#observed.actual) offsets.changedAtMs = wallClockMs(this.#real.clock);
    };
    this.#write((errorCode) => this.#owe(served, { errorCode }), apply);
  }

  // Comparisons.

  #responsesProblem(): string | null {
    const { owed } = this.#observed;
    for (const served of this.#real.answered.splice(0)) {
      const expected = owed.get(served);
      owed.delete(served);
      if (expected === undefined) return `responded to ${apiName(served.api)} too early or twice`;
      const problem = responseProblem(served, expected, resultOf(served));
      if (problem !== null) return problem;
    }
    for (const [{ api }, { errorCode }] of owed)
      return `did not respond to ${apiName(api)} with ${resultName(errorCode)}`;
    return null;
  }

  #eventsProblem(): string | null {
    const wrong = this.#real.events.splice(0).find((event) => {
      if ("groupId" in event && event.groupId !== GROUP_ID) return true;
      if (event.kind === "offsetsCommitted") return !event.errorCode && event.offsets.length === 0;
      return "memberId" in event && !this.#observed.usedIds.has(event.memberId);
    });
    return wrong === undefined ? null : `emitted the event ${show(wrong)}`;
  }

  #fetchProblem(): string | null {
    if (!this.#offsets.hasRecords) return null;
    const requireStable = this.#chance.below(2) === 0;
    const groups = [{ groupId: GROUP_ID, partitions: PARTITIONS }];
    this.#real.send({ api: "offsetFetch", groups, requireStable }, 8);
    const { response } = this.#real.answered.pop() as Answered<"offsetFetch">;
    return this.#offsets.fetchProblem(response.groups[0]!, requireStable);
  }
}

function finish(write: Write, errorCode: ErrorCode): void {
  write.done?.(errorCode);
  write.done = null;
}

/** A request for offsets names one group or partition, whose result is the request's. */
function resultOf({ response }: Answered): Outcome {
  if ("groups" in response) return response.groups[0] as unknown as Outcome;
  return ("partitions" in response ? response.partitions[0] : response) as unknown as Outcome;
}

/** Whether another tick at the same time reads the offsets, which an idle coordinator with many groups cannot afford. */
function scansOffsets({ groups }: ScratchCoordinator, { offsetStore }: Group): boolean {
  const { committed } = offsetStore;
  let hasScanned = false;
  committed[Symbol.iterator] = () => {
    hasScanned = true;
    return committed.entries();
  };
  groups.tick();
  Reflect.deleteProperty(committed, Symbol.iterator);
  return hasScanned;
}
