import { assert } from "../base/assert.ts";
import type { NodeId } from "../base/ids.ts";
import type { ClientProbe, ConsumerProbe, ProducerProbe } from "./clientProbe.ts";
import type {
  Adjustment,
  AdminHooks,
  ClientSide,
  ClientWorld,
  ConsumerSettings,
  Guests,
  GuestsWorld,
  OffsetResetSettings,
  ProcessorSettings,
  ProducerSettings,
  Program,
  TransactionalSettings,
  TransactionStep,
} from "./clientSide.ts";
import { Connections } from "./connections.ts";
import { Consumer } from "./consumer/consumer.ts";
import { RESTART_US, tuningOf } from "./consumer/tuning.ts";
import { ExternalClients } from "./externalClients.ts";
import { InteractiveClient } from "./interactiveClient.ts";
import { Producer } from "./producer.ts";
import { Processor } from "./transactions/processor.ts";
import { TransactionalProducer } from "./transactions/transactionalProducer.ts";

/** The number of the interactive client. */
export const INTERACTIVE_CLIENT = 1;

type Settings = ProducerSettings | ConsumerSettings;

/** Creates all clients of a world: the interactive client, producers, consumers and external clients. */
export function createClients(
  world: ClientWorld,
  createExternalClients: (world: GuestsWorld) => Guests = (host) => new ExternalClients(host),
): ClientSide {
  return new Clients(world, createExternalClients);
}

/** Starts and stops the clients. Their messages are routed by `Connections`. */
class Clients extends Connections implements ClientSide {
  readonly invoke: InteractiveClient["invoke"];
  readonly #interactive: InteractiveClient;
  readonly repairing: ReadonlySet<number>;
  longestMemberTimeoutMs = 0;
  settings: readonly Settings[] = [];
  readonly #world: ClientWorld;
  /** For each client that was asked to stop, whether it starts again afterwards. */
  readonly #restarts = new Map<number, boolean>();
  readonly #programs = new Map<number, Program>();
  /** A restarted client continues numbering where it left off, so that every record is unique. */
  readonly #nextNumbers = new Map<number, number>();

  constructor(world: ClientWorld, createExternalClients: (world: GuestsWorld) => Guests) {
    super(world, createExternalClients);
    this.#world = world;
    const interactive = new InteractiveClient(...this.attach(INTERACTIVE_CLIENT));
    this.#interactive = interactive;
    this.invoke = interactive.invoke.bind(interactive);
    this.repairing = interactive.repairing;
  }

  get probes(): readonly ClientProbe[] {
    const programs = [...this.#programs.values()].filter(({ isOver }) => !isOver);
    return [
      { kind: "person", client: INTERACTIVE_CLIENT },
      ...programs.map(({ probe }) => probe),
      ...(this.guests?.probes ?? []),
    ];
  }

  get hasOpenCommand(): boolean {
    return this.#interactive.hasOpenCommand;
  }

  get lastRecord(): ClientSide["lastRecord"] {
    return this.#interactive.lastRecord;
  }

  resend(node: number | null): void {
    this.#interactive.resend(node);
  }

  resetOffsets(settings: OffsetResetSettings): void {
    this.#interactive.resetOffsets(settings);
  }

  isRunning(client: number): boolean {
    return this.#programs.get(client)?.isOver === false;
  }

  requestAddNode(node: NodeId, address: string, hooks?: AdminHooks): void {
    this.invoke({ kind: "admin", command: { kind: "addNode", node, address }, ...hooks });
  }

  startProducer(settings: ProducerSettings): void {
    this.#start(settings);
  }

  startConsumer(settings: ConsumerSettings): void {
    this.#start(settings);
  }

  startTransactional(settings: TransactionalSettings | ProcessorSettings): void {
    const { client } = settings;
    const parts = this.attach(client);
    const program =
      "source" in settings
        ? new Processor(settings, ...parts)
        : new TransactionalProducer(settings, ...parts);
    this.settings = this.settings.filter((one) => one.client !== client);
    this.#programs.set(client, program);
  }

  takeStep(client: number, step: TransactionStep): void {
    this.#programs.get(client)!.take!(step);
  }

  settingsOf(client: number): Settings | null {
    return this.settings.find((one) => one.client === client) ?? null;
  }

  adjust(client: number, change: Adjustment): void {
    this.#remember({ ...this.settingsOf(client)!, ...change });
    this.#programs.get(client)!.adjust?.(change);
  }

  stop(client: number, isCrash: boolean): void {
    const program = this.#programs.get(client);
    assert(program !== undefined, "a client must be running to be stopped");
    this.#restarts.set(client, false);
    program.stop(isCrash);
  }

  restart(settings: Settings): void {
    const { client } = settings;
    if (!this.isRunning(client)) return this.#start(settings);
    this.#remember(settings);
    const program = this.#programs.get(client)!;
    if (program instanceof Downtime) return;
    this.#restarts.set(client, true);
    program.stop(false);
  }

  #remember(settings: Settings): void {
    const at = this.settings.findIndex(({ client }) => client === settings.client);
    this.settings = at < 0 ? [...this.settings, settings] : this.settings.with(at, settings);
  }

  #start(settings: Settings): void {
    const { client } = settings;
    const parts = this.attach(client);
    const program =
      "acks" in settings
        ? new Producer(settings, this.#nextNumbers.get(client) ?? 1, ...parts)
        : new Consumer(settings, null, ...parts);
    program.onOver = (isPoisoned?: boolean) => this.#ended(client, program, isPoisoned === true);
    if (!("acks" in settings)) {
      const { sessionTimeoutMs, maxPollIntervalMs } = tuningOf(settings, this.#world.options);
      this.longestMemberTimeoutMs = Math.max(
        this.longestMemberTimeoutMs,
        sessionTimeoutMs,
        maxPollIntervalMs,
      );
    }
    this.#restarts.delete(client);
    this.#remember(settings);
    this.#programs.set(client, program);
  }

  /** A supervisor restarts a consumer that a poison record has crashed, unless it was asked to stop. */
  #ended(client: number, program: Producer | Consumer, isPoisoned: boolean): void {
    if (program instanceof Producer) this.#nextNumbers.set(client, program.nextNumber);
    if (!(this.#restarts.get(client) ?? isPoisoned)) return;
    const downtime = new Downtime(program.probe);
    this.#programs.set(client, downtime);
    this.#world.startTimer(client, RESTART_US, () => {
      if (downtime.isOver) return false;
      const settings = this.settingsOf(client)!;
      if (!("acks" in settings)) {
        const { group, topic } = settings;
        const after = isPoisoned ? "poison" : "restart";
        this.#world.report({ kind: "consumerRestarted", client, group, topic, after });
      }
      this.#start(settings);
      return true;
    });
  }
}

/** A client between the end of its process and the start of the next one. */
class Downtime implements Program {
  readonly probe: ClientProbe;
  isOver = false;

  constructor(last: ProducerProbe | ConsumerProbe) {
    this.probe = { ...last, state: "restarting" };
  }

  stop(): void {
    this.isOver = true;
  }
}
