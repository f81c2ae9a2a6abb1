/**
 * Drives a broker's replicas under the same watches as a live broker, because few cluster runs have several
 * partitions per leader, a restart among metadata snapshots, or a delay that meets a limit exactly.
 */
import { NO_BYTES } from "../../../base/bytes.ts";
import { offset } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import { DEFAULT_BROKER_CONFIG } from "../../../broker/config.ts";
import type { BrokerConfig } from "../../../broker/config.ts";
import { raiseHighWatermark } from "../../../broker/replicas/highWatermark.ts";
import { IsrKeeper } from "../../../broker/replicas/isr.ts";
import type { LedPartition } from "../../../broker/replicas/ledPartition.ts";
import { appendAsLeader } from "../../../broker/replicas/replica.ts";
import { ReplicaFetcher } from "../../../broker/replicas/replicaFetcher.ts";
import { headerOf } from "../../../broker/replicas/replicaLog.ts";
import { encodeRecordBatch, ErrorCode } from "../../../wire/index.ts";
import type { FetchPartition, FetchPartitionResponse, FetchRequest } from "../../../wire/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { FollowerWatch } from "../../checkers/replication/followerWatch.ts";
import { IsrWatch } from "../../checkers/replication/isrWatch.ts";
import type { Fail } from "../../checkers/replication/logFacts.ts";
import { assertMatches, assertNoProblem } from "../componentRun.ts";
import { RoleSpec } from "./roleSpec.ts";
import { PEERS, ScratchBroker, SELF, TOPICS } from "./scratchBroker.ts";

const STEPS = ["changeMetadata", "tick", "sync", "produce", "acceptFetch", "respond"] as const;
type Step = (typeof STEPS)[number];

/** The kinds of run, with the usual leader and the weight of each of the `STEPS`. */
const RESTART = { favorite: SELF, stepCount: 9, weights: [1, 0, 0, 0, 0, 0] };
const LEADER = { favorite: SELF, stepCount: 150, weights: [2, 6, 5, 5, 7, 0] };
const FOLLOWER = { favorite: PEERS[0], stepCount: 90, weights: [1, 4, 3, 0, 0, 5] };
const CHURN = { ...FOLLOWER, stepCount: 20, weights: [4, 0, 1, 0, 0, 2] };
const STALL = { ...FOLLOWER, stepCount: 30, weights: [0, 12, 2, 0, 0, 1] };

/** Ticks are whole milliseconds too, so that these limits are often met exactly. */
const LIMITS = { tickUs: 1_000, proposalRetryUs: 2_000, fetchBackoffUs: 1_000, fetchTimeoutUs: 0 };

const fail: Fail = (_rule, _key, text) => assertNoProblem("the broker", text);

export function playReplicas(chance: Chance, played: string[]): void {
  const plan = pick(chance, [RESTART, RESTART, RESTART, LEADER, FOLLOWER, CHURN, STALL]);
  const config = {
    ...DEFAULT_BROKER_CONFIG,
    ...LIMITS,
    id: SELF,
    replicaLagTimeMaxUs: plan === LEADER ? 2_000 : 60_000,
    fetchMaxWaitMs: plan === STALL ? 1 : 4,
    followAtOnce: chance.below(2) > 0,
    partialFetches: chance.below(4) > 0,
    minIsrHoldsHighWatermark: chance.below(2) > 0,
  } as BrokerConfig;
  const recoveredIndex = plan === RESTART ? chance.below(9) : 0;
  const run = new ReplicaRun(new ScratchBroker(config, plan.favorite, recoveredIndex, chance));
  const steps = STEPS.map((step, at) => [step, plan.weights[at]!] as const);
  while (played.length < plan.stepCount) {
    const step = played.length < TOPICS.length ? "changeMetadata" : weighted(chance, steps);
    played.push(step);
    run.take(step);
  }
}

class ReplicaRun {
  readonly #scratch: ScratchBroker;
  readonly #keeper: IsrKeeper;
  readonly #fetcher: ReplicaFetcher;
  readonly #roles: RoleSpec;
  readonly #follower: FollowerWatch;
  readonly #leaders = new Map<LedPartition, IsrWatch>();
  readonly #sent: { to: NodeId; id: number; request: FetchRequest }[] = [];

  constructor(scratch: ScratchBroker) {
    this.#scratch = scratch;
    this.#keeper = new IsrKeeper(scratch.context);
    this.#fetcher = new ReplicaFetcher(scratch.context);
    this.#roles = new RoleSpec(scratch);
    this.#follower = new FollowerWatch(scratch, fail, true);
  }

  /** As in a broker, the high watermarks and the fetcher get their turn after each step. */
  take(step: Step): void {
    const scratch = this.#scratch;
    const { partitions, clock, out } = scratch.context;
    const canPropose = (): boolean => scratch.hasController;
    const before = this.#awaitedState();
    partitions.mayCompleteRequests = false;
    this[step]();
    if (!partitions.mayCompleteRequests)
      assertMatches("a state that wakes no request", this.#awaitedState(), before);
    for (const led of partitions.led.values()) {
      if (partitions.mayCompleteRequests) raiseHighWatermark(scratch.context, led);
      const start = led.epochStartOffset;
      const watch = this.#leaders.get(led) ?? new IsrWatch(scratch, led, start, fail, canPropose);
      this.#leaders.set(led, watch);
      watch.steppedAlone(step === "tick", clock.nowUs, scratch.commands);
    }
    scratch.commands.length = 0;

    this.#fetcher.run(scratch.brokerEpoch);
    for (const output of out.take()) {
      if (output.kind !== "send" || output.message.kind !== "request") continue;
      const [id, request] = [output.message.correlationId, output.message.request as FetchRequest];
      this.#sent.push({ to: output.to, id, request });
      this.#follower.sending(output.to, id, request, clock.nowUs);
    }
    this.#follower.checkNewEpochs();
    if ([...partitions.logs.values()].some((log) => log.durableEndOffset < log.logEndOffset))
      this.#follower.postpone(clock.nowUs);
    else this.#follower.checkIdle(clock.nowUs);
  }

  /** Everything that a pending request may wait for. */
  #awaitedState(): unknown[] {
    const { logs, led } = this.#scratch.context.partitions;
    return [...logs.values()].map(({ key, logEndOffset, durableEndOffset, highWatermark }) => {
      const { leaderEpoch, minInsyncReplicas } = led.get(key) ?? {};
      return [key, logEndOffset, durableEndOffset, highWatermark, leaderEpoch, minInsyncReplicas];
    });
  }

  changeMetadata(): void {
    this.#roles.changeMetadata();
  }

  tick(): void {
    this.#scratch.context.clock.nowUs += LIMITS.tickUs;
    this.#scratch.hasController = this.#scratch.oneIn(2);
    this.#keeper.tick();
  }

  sync(): void {
    const { context, wal } = this.#scratch;
    context.partitions.makeDurable(wal.lastSequence);
    const needed = [...context.partitions.logs.values()].map((log) => log.neededSequence);
    assertMatches("its oldest WAL record", context.partitions.neededSequence, Math.min(...needed));
  }

  produce(): void {
    const [led] = this.#scratch.context.partitions.led.values();
    if (led === undefined) return;
    const batch = batchAt(0, 0);
    const due = (led.log.logEndOffset + 1 - led.log.highWatermark) * batch.length;
    appendAsLeader(this.#scratch.context, led, headerOf(batch), batch);
    assertMatches("its uncommitted bytes", led.uncommittedBytes, due);
  }

  acceptFetch(): void {
    const { chance, metadata, context } = this.#scratch;
    const [led] = context.partitions.led.values();
    const replica = pick(chance, PEERS);
    if (led === undefined) return;
    const { log, leaderEpoch: currentLeaderEpoch } = led;
    const fetchOffset = offset(Math.max(0, log.logEndOffset - pick(chance, [0, 0, 1, 1, 2, 3])));
    const brokerEpoch = metadata.nodes.get(replica)!.brokerEpoch + Number(chance.below(6) === 0);
    this.#keeper.followerFetched(led, replica, fetchOffset, brokerEpoch);
    const one = { topicId: log.topicId, fetchOffset, currentLeaderEpoch, lastFetchedEpoch: -1 };
    const { nowUs } = context.clock;
    this.#leaders.get(led)!.fetched(replica, one as FetchPartition, brokerEpoch, nowUs);
    // Only a follower that has part of the compacted records may keep a deleted value.
    log.tombstoneRemoval = { endOffset: offset(chance.below(log.logEndOffset + 1)) };
    const due = log.firstOffset < fetchOffset && fetchOffset < log.tombstoneRemoval.endOffset;
    assertMatches("whether tombstones are missed", led.missesTombstones(replica, fetchOffset), due);
  }

  /** Responds to a recent fetch, possibly again, and sometimes announces news of an omitted partition. */
  respond(): void {
    const { chance, context } = this.#scratch;
    const sent = this.#sent.at(-pick(chance, [1, 1, 1, 1, 2, 3]));
    if (sent === undefined) return;
    const partitions = sent.request.partitions.map((one) => resultFor(one, chance));
    const omitted = TOPICS.find((topic) => partitions.every((one) => one.topic !== topic));
    if (sent.request.isPartial && omitted !== undefined && chance.below(8) === 0)
      partitions.push({ ...partitions[0]!, topic: omitted, errorCode: 0, records: NO_BYTES });
    const response = { api: "fetch", errorCode: 0, partitions, nodeEndpoints: [] } as const;
    this.#follower.receiving(sent.to, sent.id, response, context.clock.nowUs);
    this.#fetcher.handleResponse(sent.to, sent.id, response);
    this.#follower.stepped();
  }
}

function resultFor(one: FetchPartition, chance: Chance): FetchPartitionResponse {
  const { fetchOffset, currentLeaderEpoch } = one;
  const hasNews = chance.below(one.topic === TOPICS[0] ? 1 : 8) === 0;
  const errorCode = hasNews && chance.below(4) === 0 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : 0;
  const records = hasNews && !errorCode ? batchAt(fetchOffset, currentLeaderEpoch) : NO_BYTES;
  const highWatermark = offset(chance.below(fetchOffset + 3));
  const offsets = { highWatermark, lastStableOffset: highWatermark, logStartOffset: offset(0) };
  return { ...one, ...offsets, errorCode, records, divergingEpoch: null, currentLeader: null };
}

function batchAt(baseOffset: number, leaderEpoch: number): Uint8Array {
  const records = [{ key: null, value: null }];
  return encodeRecordBatch({ baseOffset, leaderEpoch, firstTimestampMs: 0, records });
}
