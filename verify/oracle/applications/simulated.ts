import type { ActionBody, World, WorldEvent } from "../../../core/sim/index.ts";
import { errorName } from "../../../core/wire/errorCode.ts";
import { NO_REQUEST } from "./applications.ts";
import type { Applications, Command, Fact, Observation } from "./applications.ts";

type End = NonNullable<Extract<Command, { kind: "start" }>["end"]>;

/** Simulated consumers. Their world must call `onEvent`, and `afterStep` after each timestamp. */
export class SimulatedApplications implements Applications {
  readonly #world: World;
  readonly #names: { readonly group: string; readonly topic: string };
  readonly #observations: Observation[] = [];
  /** `after` counts down. */
  readonly #ends = new Map<number, End>();
  #runCount = 0;
  #changeCount = 0;

  constructor(world: World, group: string, topic: string) {
    this.#world = world;
    this.#names = { group, topic };
  }

  take(command: Command): void {
    const { kind, client } = command;
    if (kind === "restart") return this.#act({ kind: "restartClient", client });
    if (kind !== "start") return this.#act({ kind: "stopClient", client, crash: kind === "crash" });
    if (command.end !== undefined) this.#ends.set(client, command.end);
    this.#act({ kind: "startConsumer", client, ...this.#names, ...command.settings });
  }

  observations(): readonly Observation[] {
    return this.#observations;
  }

  close(): void {}

  onEvent({ event }: WorldEvent): void {
    const fact = factOf(event);
    if (fact === null || !("client" in event)) return;
    this.#readHistory();
    this.#observe(event.client, fact);
  }

  afterStep(): void {
    this.#readHistory();
    for (const [client, { after, by }] of this.#ends) {
      if (after > 0) continue;
      this.#ends.delete(client);
      this.take({ kind: by, client });
    }
  }

  #readHistory(): void {
    const { processed = [], assignments = [] } = this.#world.history;
    for (; this.#runCount < processed.length; this.#runCount++) {
      const { client, partition, firstOffset, values, poison } = processed[this.#runCount]!;
      if (poison !== undefined) continue;
      for (const at of values.keys())
        this.#observe(client, { kind: "processed", partition, offset: firstOffset + at });
      const end = this.#ends.get(client);
      if (end !== undefined) this.#ends.set(client, { ...end, after: end.after - values.length });
    }
    for (; this.#changeCount < assignments.length; this.#changeCount++) {
      const { client, cause, partitions } = assignments[this.#changeCount]!;
      if (cause === "stopped" || cause === "crashed") this.#observe(client, { kind: cause });
      else this.#observe(client, { kind: "owns", count: partitions.length });
    }
  }

  #observe(client: number, fact: Fact): void {
    this.#observations.push({ client, atMs: this.#world.wallClockMs, ...fact });
  }

  #act(action: ActionBody): void {
    const result = this.#world.act(action);
    if (!result.ok) throw new Error(`The action ${action.kind} failed: ${JSON.stringify(result)}`);
  }
}

function factOf(event: WorldEvent["event"]): Fact | null {
  switch (event.kind) {
    case "pollDeadlineMissed":
      return { kind: "missedDeadline" };
    case "commitFailed": {
      const { errorCode } = event;
      return {
        kind: "commitFailed",
        error: errorCode === null ? NO_REQUEST : errorName(errorCode),
      };
    }
    case "poisonRead":
      return { kind: "poison", partition: event.partition, offset: event.offset };
    case "consumerFailed":
      return { kind: "failed", error: errorName(event.errorCode) };
    default:
      return null;
  }
}
