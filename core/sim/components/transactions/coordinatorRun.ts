import { leaderEpoch, offset } from "../../../base/ids.ts";
import { wallClockMs } from "../../../broker/clock.ts";
import type { CoordinatorTopic } from "../../../broker/coordinator/coordinatorTopic.ts";
import type { Markers } from "../../../broker/transactions/markerSender.ts";
import type { Transaction } from "../../../broker/transactions/transaction.ts";
import { TransactionCoordinator } from "../../../broker/transactions/transactionCoordinator.ts";
import type { TransactionRequest } from "../../../broker/transactions/transactionCoordinator.ts";
import * as transitions from "../../../broker/transactions/transitions.ts";
import type { Change, Outcome } from "../../../broker/transactions/transitions.ts";
import { ErrorCode } from "../../../wire/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { HOLD_MAX_US } from "../../checkers/transactions/transactionDeadlines.ts";
import { assertNoProblem } from "../componentRun.ts";

/** A request without a response. */
interface Pending extends Pick<TransactionRequest, "transactionalId" | "transition"> {
  readonly name: string;
  readonly heldUntilUs: number;
}

/** Every duration is a multiple of this, so that deadlines are often met exactly. */
const UNIT_MS = 250;
const INTERVAL_MS = 2 * UNIT_MS;
const EXPIRATION_MS = 4 * UNIT_MS;
const WRITE_TIMEOUT_US = 3 * UNIT_MS * 1_000;
const IDS = ["a", "b"];
const { NONE, COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS } = ErrorCode;

const isTemporary = (outcome: Outcome): boolean =>
  outcome === ErrorCode.CONCURRENT_TRANSACTIONS ||
  outcome === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

const changeText = (id: string, state: string, cause: string): string =>
  `report "${id}" as ${state} because of "${cause}"`;

const STEP_COUNT = 120;
const STEPS = [
  ["request", 12],
  ["verify", 2],
  ["replicate", 6],
  ["finishMarkers", 3],
  ["tick", 10],
  ["moveWallClock", 1],
  ["failOver", 1],
] as const;

export function playTransactionCoordinator(chance: Chance, played: string[]): void {
  const run = new CoordinatorRun(chance);
  while (played.length < STEP_COUNT) {
    const step = weighted(chance, STEPS);
    played.push(step);
    run[step]();
    assertNoProblem("the coordinator would", run.wrong);
  }
}

/**
 * A `TransactionCoordinator` without a cluster, and a plain list of its changes. The transitions are taken as correct,
 * so this checks when they are applied, and when their results become visible.
 */
class CoordinatorRun {
  /** The first mistake, as the end of a sentence that starts with "the coordinator would". */
  wrong: string | null = null;
  readonly #chance: Chance;
  readonly #coordinator: TransactionCoordinator;
  readonly #clock = { nowUs: 10 * HOLD_MAX_US, wallOffsetUs: 100 * HOLD_MAX_US };
  readonly #environment = {
    nowMs: wallClockMs(this.#clock),
    newProducerId: (): number | null => (this.#hasProducerIds ? 1 : null),
  };
  readonly #led = { leaderEpoch: leaderEpoch(0), isComplete: true, batches: [] as Uint8Array[] };
  /** Each id takes at least a byte, so a limit of 0 or 1 bytes is also a number of ids. */
  readonly #idsMax: number;
  /** One for each batch. */
  readonly #changes: Change[] = [];
  #committedCount = 0;
  readonly #markers = new Set<Markers>();
  readonly #held = new Set<Pending>();
  /** The responses that wait for replication, by the name of their request. */
  readonly #waiting = new Map<string, { errorCode: ErrorCode; deadlineUs: number }>();
  /** When this leader first had each id's open transaction. */
  readonly #openedAtUs = new Map<string, number>();
  #checkedAtUs = this.#clock.nowUs;
  #hasProducerIds = true;
  #isWritable = true;
  #requestCount = 0;
  /** The responses and events that are still due in this step. */
  readonly #due: string[] = [];

  constructor(chance: Chance) {
    const led = this.#led;
    const topic: CoordinatorTopic = {
      partitionCount: 1,
      batchBytesMax: Infinity,
      writeTimeoutUs: WRITE_TIMEOUT_US,
      requestCreation: () => {},
      leaderOf: () => null,
      read: () => led,
      append: (_, batch) =>
        this.#isWritable
          ? { ...led, ok: true, lastOffset: offset(led.batches.push(batch) - 1) }
          : { ok: false, errorCode: NOT_ENOUGH_REPLICAS },
      resultOf: (_, _epoch, lastOffset) => (lastOffset < this.#committedCount ? NONE : null),
    };
    this.#chance = chance;
    this.#idsMax = pick(chance, [1, 1, Infinity, Infinity, Infinity]);
    this.#coordinator = new TransactionCoordinator({
      topic,
      clock: this.#clock,
      environment: this.#environment,
      config: {
        transactionAbortIntervalMs: INTERVAL_MS,
        transactionalIdExpirationMs: EXPIRATION_MS,
        transactionalIdsBytesMax: this.#idsMax,
      },
      markers: {
        start: (transaction, coordinatorEpoch, done) => {
          const markers = { transaction, coordinatorEpoch, missing: new Map(), done };
          this.#markers.add(markers);
          return markers;
        },
        stop: (markers) => this.#markers.delete(markers),
      },
      emit: (event) => {
        if (event.kind === "transactionChanged")
          this.#did(changeText(event.transactionalId, event.state, event.cause));
      },
    });
  }

  request(): void {
    const chance = this.#chance;
    const transactionalId = pick(chance, IDS);
    const { producerId = -1, producerEpoch = 0, state } = this.#latest(transactionalId) ?? {};
    const fields = {
      transactionalId,
      producerId,
      producerEpoch: producerEpoch + pick(chance, [0, 0, 0, 0, 1]),
      timeoutMs: chance.between(1, 6) * UNIT_MS,
      partitions: [{ topic: "orders", partition: chance.below(2) }],
      version: 0,
      committed: true,
    };
    const { initProducer, addPartitions, endInOwnEpoch } = transitions;
    const next = state === "Ongoing" ? endInOwnEpoch : state ? addPartitions : initProducer;
    const apply = pick(chance, [next, next, initProducer, addPartitions, addPartitions]);
    const mayWait = chance.below(4) > 0;
    const pending: Pending = {
      transactionalId,
      transition: (known, environment) => apply(known, fields, environment),
      name: `request ${++this.#requestCount}`,
      heldUntilUs: this.#clock.nowUs + (mayWait ? HOLD_MAX_US : 0),
    };
    this.#held.add(pending);
    this.#coordinator.handle({
      transactionalId,
      mayWait,
      transition: (known, environment) => {
        this.#tried(pending);
        return pending.transition(known, environment);
      },
      done: (errorCode) => this.#did(responseText(pending.name, errorCode)),
    });
    this.#check();
  }

  verify(): void {
    const transactionalId = pick(this.#chance, IDS);
    const known = this.#latest(transactionalId);
    const { producerId = -1, producerEpoch = 0 } = known ?? {};
    const partitions = [{ topic: "orders", partition: 0 }];
    const request = { transactionalId, producerId, producerEpoch, partitions, verifyOnly: true };
    const name = `request ${++this.#requestCount}`;
    this.#respondOnceCommitted(name, known, transitions.verifyPartitions(known, request)[0]!);
    this.#coordinator.verify(request, ([errorCode]) => this.#did(responseText(name, errorCode!)));
    this.#check();
  }

  replicate(): void {
    for (const { next, cause } of this.#changes.slice(this.#committedCount))
      this.#due.push(changeText(next.transactionalId, next.state, cause));
    this.#committedCount = this.#changes.length;
    for (const [name, { errorCode }] of this.#waiting) this.#respond(name, errorCode);
    this.#coordinator.completePending();
    this.#check();
  }

  finishMarkers(): void {
    const [markers] = this.#markers;
    if (markers === undefined) return;
    const isAppended = this.#append(transitions.complete(markers.transaction, this.#environment));
    if (markers.done()) this.#markers.delete(markers);
    if (isAppended) this.#checkHeld(markers.transaction.transactionalId);
    this.#check();
  }

  tick(): void {
    const chance = this.#chance;
    const nowUs = (this.#clock.nowUs += chance.below(3) * UNIT_MS * 1_000);
    this.#environment.nowMs = wallClockMs(this.#clock);
    this.#hasProducerIds = chance.below(4) > 0;
    this.#isWritable = chance.below(6) > 0;
    for (const [name, { deadlineUs }] of this.#waiting)
      if (nowUs >= deadlineUs) this.#respond(name, COORDINATOR_NOT_AVAILABLE);
    const expiresNow = chance.below(8) === 0;
    if (expiresNow || nowUs >= this.#checkedAtUs + INTERVAL_MS * 1_000) this.#expire();
    this.#coordinator.tick(expiresNow);
    for (const id of IDS) this.#checkHeld(id);
    this.#check();
  }

  moveWallClock(): void {
    this.#clock.wallOffsetUs += this.#chance.between(-8, 8) * UNIT_MS * 1_000;
    this.tick();
  }

  /** The broker leads again in a later epoch, which may have lost the uncommitted records. */
  failOver(): void {
    const led = this.#led;
    const count = pick(this.#chance, [this.#committedCount, this.#changes.length]);
    this.#committedCount = this.#changes.length = led.batches.length = count;
    led.leaderEpoch = leaderEpoch(led.leaderEpoch + 1);
    for (const markers of this.#markers) markers.done();
    for (const name of this.#waiting.keys()) this.#respond(name, ErrorCode.NOT_COORDINATOR);
    for (const known of this.#known) {
      this.#openedAtUs.set(known.transactionalId, this.#clock.nowUs);
      if (known.state === "Ongoing" || transitions.isEnding(known))
        this.#due.push(changeText(known.transactionalId, known.state, "load"));
    }
    this.#coordinator.shards();
    this.#check();
  }

  #latest(id: string): Transaction | undefined {
    const { next } = this.#changes.findLast((one) => one.next.transactionalId === id) ?? {};
    return next?.state === "Dead" ? undefined : next;
  }

  get #known(): readonly Transaction[] {
    return IDS.flatMap((id) => this.#latest(id) ?? []);
  }

  #isCommitted(known: Transaction | undefined): boolean {
    return this.#changes.findLastIndex(({ next }) => next === known) < this.#committedCount;
  }

  /** Called whenever the coordinator applies the request's transition. */
  #tried(pending: Pending): void {
    const { name, transactionalId, transition, heldUntilUs } = pending;
    const known = this.#latest(transactionalId);
    const outcome = transition(known, this.#environment);
    if (isTemporary(outcome) && this.#clock.nowUs < heldUntilUs) return;
    if (!this.#held.delete(pending)) this.wrong ??= `apply ${name} again`;
    if (typeof outcome === "number")
      this.#respondOnceCommitted(name, isTemporary(outcome) ? undefined : known, outcome);
    else if (known === undefined && this.#known.length >= this.#idsMax)
      this.#respond(name, ErrorCode.POLICY_VIOLATION);
    else if (this.#append(outcome)) this.#respondOnceCommitted(name, outcome.next, NONE);
    else this.#respond(name, COORDINATOR_NOT_AVAILABLE);
  }

  /** As in Kafka, a transaction ends once it has exceeded its timeout, and an id once it has reached its expiry. */
  #expire(): void {
    const { nowUs } = this.#clock;
    const { nowMs } = this.#environment;
    this.#checkedAtUs = nowUs;
    for (const known of this.#known) {
      const { transactionalId, state, startedAtMs, updatedAtMs, timeoutMs } = known;
      if (state === "Ongoing") {
        const openMs = (nowUs - this.#openedAtUs.get(transactionalId)!) / 1_000;
        if (Math.max(openMs, nowMs - startedAtMs) > timeoutMs)
          this.#append(transitions.abortAndFence(known, "timeout", this.#environment) as Change);
      } else if (!transitions.isEnding(known) && nowMs - updatedAtMs >= EXPIRATION_MS)
        this.#append({ next: { ...known, state: "Dead" }, cause: "expiry" });
    }
  }

  #append(change: Change): boolean {
    if (!this.#isWritable) return false;
    const { transactionalId: id } = change.next;
    if (this.#latest(id)?.state !== "Ongoing") this.#openedAtUs.set(id, this.#clock.nowUs);
    this.#changes.push(change);
    return true;
  }

  /** A response must not reveal a state that a failover could undo. */
  #respondOnceCommitted(name: string, known: Transaction | undefined, errorCode: ErrorCode): void {
    if (this.#isCommitted(known)) this.#respond(name, errorCode);
    else this.#waiting.set(name, { errorCode, deadlineUs: this.#clock.nowUs + WRITE_TIMEOUT_US });
  }

  #respond(name: string, errorCode: ErrorCode): void {
    this.#waiting.delete(name);
    this.#due.push(responseText(name, errorCode));
  }

  #did(text: string): void {
    const at = this.#due.indexOf(text);
    if (at === -1) this.wrong ??= `${text} without a cause`;
    else this.#due.splice(at, 1);
  }

  #checkHeld(id: string): void {
    for (const { name, transactionalId, transition, heldUntilUs } of this.#held) {
      const mustWait = isTemporary(transition(this.#latest(id), this.#environment));
      if (transactionalId === id && !(mustWait && this.#clock.nowUs < heldUntilUs))
        this.wrong ??= `hold ${name} needlessly`;
    }
  }

  #check(): void {
    const { batches, leaderEpoch } = this.#led;
    if (this.#due.length > 0) this.wrong ??= `not ${this.#due[0]}`;
    if (batches.length !== this.#changes.length)
      this.wrong ??= `have ${batches.length} records instead of ${this.#changes.length}`;
    const decided = this.#known.filter(
      (one) => transitions.isEnding(one) && this.#isCommitted(one),
    );
    const sending = [...this.#markers].filter((one) => one.coordinatorEpoch === leaderEpoch);
    if (sending.length !== decided.length || sending.length !== this.#markers.size)
      this.wrong ??= `send the markers of ${this.#markers.size} transactions instead of ${decided.length}`;
  }
}

function responseText(name: string, errorCode: ErrorCode): string {
  return `respond to ${name} with error code ${errorCode}`;
}
