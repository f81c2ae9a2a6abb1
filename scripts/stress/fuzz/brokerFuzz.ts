import { hex } from "../../../core/wire/testing/hex.ts";
import { encodeSamples } from "../../../core/wire/testing/goldenFrames.ts";
import type { Broker } from "../../../core/broker/index.ts";
import { splitChance } from "../../../core/sim/chance.ts";
import type { Chance } from "../../../core/sim/chance.ts";
import { FuzzedBrokers } from "./brokers.ts";
import { Clients } from "./clients.ts";
import { mutatedFrame, pick } from "../../../core/wire/testing/mutation.ts";
import { anyRequest } from "./anyRequest.ts";
import { Service } from "./service.ts";

interface BrokerFuzzCounts {
  frames: number;
  responses: number;
  /** Connections that a broker closed after invalid input. */
  "connections closed": number;
  rounds: number;
}

interface BrokerFuzzReport {
  readonly counts: BrokerFuzzCounts;
  /** The longest time that a broker spent on one client input. */
  readonly slowestMs: number;
}

export interface FuzzRange {
  readonly seed: number;
  /** The range of inputs to run, excluding `to`. */
  readonly from: number;
  readonly to: number;
}

/** Each round starts fresh brokers and is independent of other rounds. */
export const FRAMES_PER_ROUND = 2_000;
/** Growth is measured, because a test process also holds the data of earlier test files. */
const HEAP_GROWTH_BYTES_MAX = 900_000_000;
const SAMPLES = encodeSamples()
  .filter(({ direction }) => direction === "request")
  .map(({ frame }) => frame);

/**
 * Sends mutated frames, and well-formed frames with invalid values, to single brokers and three-broker
 * clusters. A broker must respond or close the connection, and keep serving. `from` must start a round.
 *
 * @throws Error naming the seed, round and frame of a failure.
 */
export function fuzzBrokers({ seed, from, to }: FuzzRange): BrokerFuzzReport {
  const counts = { frames: 0, responses: 0, "connections closed": 0, rounds: 0 };
  let slowestMs = 0;
  const heapAtStart = process.memoryUsage().heapUsed;
  for (let start = from; start < to; start += FRAMES_PER_ROUND) {
    const round = new Round(seed, start / FRAMES_PER_ROUND);
    round.run(Math.min(FRAMES_PER_ROUND, to - start));
    const { clients } = round;
    counts.frames += clients.sentCount;
    counts.responses += clients.responseCount;
    counts["connections closed"] += clients.closedCount;
    counts.rounds++;
    slowestMs = Math.max(slowestMs, round.brokers.slowestMs);
    const growth = process.memoryUsage().heapUsed - heapAtStart;
    if (growth > HEAP_GROWTH_BYTES_MAX)
      throw new Error(`the heap grew by ${growth} bytes, which exceeds the limit`);
  }
  return { counts, slowestMs };
}

class Round {
  readonly brokers: FuzzedBrokers;
  readonly clients: Clients;
  readonly #chance: Chance;
  readonly #seed: number;
  readonly #number: number;

  constructor(seed: number, number: number) {
    this.#seed = seed;
    this.#number = number;
    this.#chance = splitChance(seed, "fuzz", number, 0);
    this.clients = new Clients(this.#chance);
    const count = number % 2 === 0 ? 3 : 1;
    this.brokers = new FuzzedBrokers(count, splitChance(seed, "brokers", number, 0), this.clients);
  }

  run(frameCount: number): void {
    const { brokers, clients } = this;
    const service = new Service(brokers, clients);
    service.prepare();
    for (let at = 0; at < frameCount; at++) {
      const frame = this.#anyFrame();
      try {
        this.#act(frame);
      } catch (error) {
        throw this.#failure(`frame ${at} (${hex(frame.subarray(0, 200))})`, error);
      }
    }
    try {
      for (const { broker, id } of clients.open) {
        brokers.deliver(broker, { kind: "clientDisconnected", connection: id });
      }
      clients.closeAll();
      for (let ticks = 0; ticks < 100; ticks++) brokers.tick();
      for (const broker of brokers.alive) expectNothingPending(broker);
      service.verify();
    } catch (error) {
      throw this.#failure("after all frames", error);
    }
  }

  #anyFrame(): Uint8Array {
    const chance = this.#chance;
    const kind = chance.below(8);
    if (kind < 3) return mutatedFrame(chance, pick(chance, SAMPLES), pick(chance, SAMPLES));
    const request = anyRequest(chance, this.clients.known);
    return kind < 6 ? request : mutatedFrame(chance, request, pick(chance, SAMPLES));
  }

  #act(frame: Uint8Array): void {
    const { brokers, clients } = this;
    const chance = this.#chance;
    if (chance.below(20) === 0) {
      for (let left = chance.below(8) === 0 ? 40 : 2; left > 0; left--) brokers.tick();
    }
    const broker = pick(chance, brokers.alive);
    const id = clients.connect(broker);
    brokers.deliver(broker, {
      kind: "clientFrame",
      connection: id,
      frame: clients.sending(id, frame),
    });
    if (!clients.shouldClose(id)) return;
    clients.close(id);
    brokers.deliver(broker, { kind: "clientDisconnected", connection: id });
  }

  #failure(where: string, error: unknown): Error {
    const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const what = `round ${this.#number + 1} of seed ${this.#seed}, ${where}: ${reason}`;
    return new Error(what, { cause: error });
  }
}

/** Checks that a broker has no pending requests from closed connections. */
function expectNothingPending({ id, pendingProduces, pendingFetches }: Broker): void {
  const waiting = [...pendingProduces, ...pendingFetches];
  const { length } = waiting.filter(({ origin }) => origin.kind === "client");
  if (length > 0)
    throw new Error(`broker ${id} still has ${length} pending requests from closed connections`);
}
