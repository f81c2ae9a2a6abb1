import { NO_NODE } from "../../base/ids.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import { createWorld } from "../../sim/createWorld.ts";
import type { ActionBody, ActionResult, World } from "../../sim/index.ts";
import { mostUpToDateBroker } from "../../sim/mostUpToDateBroker.ts";
import { NODES_MAX } from "../../sim/run/runOptions.ts";
import { checkOptions, firstTopics, runOptionsOf } from "./clusterOptions.ts";
import type { ClusterOptions } from "./clusterOptions.ts";
import { Conditions, checkFor } from "./conditions.ts";
import type { Condition } from "./conditions.ts";
import type { ClusterContext, WaitOptions } from "./context.ts";
import { faultMethods } from "./faults/methods.ts";
import type { FaultMethods } from "./faults/methods.ts";
import { recordMethods } from "./records/methods.ts";
import type { RecordMethods } from "./records/methods.ts";
import { timeMethods } from "./time/methods.ts";
import type { TimeMethods } from "./time/methods.ts";
import { Gateway } from "./gateway.ts";
import { Log } from "./log.ts";
import type { LogLine } from "./log.ts";
import { Pacer } from "./pacer.ts";
import { LivePage } from "../web/livePage.ts";
import { pageActions } from "./pageActions.ts";
import type { PageActions } from "./pageActions.ts";
import { NOT_BUILT, pageFolder } from "../packageFiles.ts";
import { runUntilReady } from "./readiness.ts";
import { CompressedRecording } from "./recording.ts";
import { saveRun } from "./saveRun.ts";
import type { SavedRun, SaveOptions } from "./saveRun.ts";
import { wallClockSync } from "./wallClockSync.ts";

/** The default wait timeout, which is longer than any election. */
const WAIT_MS = 10_000;

/**
 * A running test cluster. Brokers are numbered from 1. If an invariant is violated, the cluster halts and
 * every method except `save` rejects with the violation. That includes `stop`, so that no test misses it.
 */
export interface Cluster
  extends
    Omit<PageActions, "cut" | "heal" | keyof (RecordMethods & FaultMethods & TimeMethods)>,
    RecordMethods,
    FaultMethods,
    TimeMethods {
  /** The bootstrap addresses, such as "127.0.0.1:50712". */
  readonly brokers: string[];
  /** The last 1,000 log lines, which explain why clients were disconnected or rejected. */
  readonly log: readonly LogLine[];
  /** Performs any action that the page offers: `{ kind: "kill", node: 2 }`. */
  act(action: ActionBody): Promise<void>;
  /** Partitions these brokers from the others. Clients can still reach every broker. */
  cut(...nodes: readonly number[]): Promise<void>;
  /** Reconnects these brokers or, without arguments, heals all network partitions. */
  heal(...nodes: readonly number[]): Promise<void>;
  /** Makes the broker's writes and fsyncs 20 times slower (`slowDiskFactor`). Pass false to undo this. */
  slowDisk(node: number, isSlow?: boolean): Promise<void>;
  /** Drops this percentage of the messages between brokers. Pass 0 to undo this. */
  loseMessages(percent: number): Promise<void>;
  /** Resolves to the id of the partition's leader, waiting for one if necessary. */
  leaderOf(topic: string, partition?: number, options?: WaitOptions): Promise<number>;
  /** Waits until the condition is met. On timeout, rejects with an error that describes the actual state. */
  waitFor(condition: Condition, options?: WaitOptions): Promise<void>;
  /** Saves the run so far to a file that the page can open. */
  save(file: string, options?: SaveOptions): Promise<SavedRun>;
  /**
   * Serves a live view of the cluster on localhost and returns its URL. Anyone with the URL can control the
   * cluster. `port` defaults to any free port.
   */
  watch(port?: number): Promise<string>;
  stop(): Promise<void>;
}

/** Starts a test cluster in the current thread. */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  checkOptions(options);
  // Addresses are part of the run's options, so ports are reserved now for brokers that may be added later.
  const gateway = await Gateway.open(NODES_MAX, options.firstPort ?? 0);
  try {
    return new TestCluster(options, gateway).controls(options);
  } catch (error) {
    await gateway.close();
    throw error;
  }
}

class TestCluster {
  readonly #gateway: Gateway;
  readonly #world: World;
  readonly #pacer: Pacer;
  readonly #conditions: Conditions;
  readonly #log: Log;
  readonly #syncWallClock: () => void;
  /** Why the cluster has halted. */
  #failure: Error | null = null;
  #stopped: Promise<void> | null = null;
  #page: Promise<LivePage> | null = null;
  #openPage: LivePage | null = null;
  /** The last incarnation of each broker whose fatal error was logged. */
  readonly #loggedStops = new Map<number, number>();

  constructor(options: ClusterOptions, gateway: Gateway) {
    const { seed = 1, onLog } = options;
    this.#gateway = gateway;
    const run = { seed, options: runOptionsOf(options, gateway.ports), actions: [] };
    const world = createWorld(run, {
      recording: new CompressedRecording((reason) => this.#write(reason)),
      keepRecent: false,
      keepHistory: false,
      onSocketAnswer: (answer) => gateway.answer(answer),
      decodeBase64: (text) => Buffer.from(text, "base64"),
    });
    this.#world = world;
    this.#log = new Log(onLog);
    this.#syncWallClock = wallClockSync(world, (body) => this.#tryAct(body));
    for (const topic of firstTopics(options)) throwIfRejected(world.act(topic));
    runUntilReady(world);
    this.#syncWallClock();
    this.#conditions = new Conditions(world);
    this.#pacer = new Pacer(world, {
      isAwaited: () => gateway.isAwaited(world.nowUs),
      isWatched: () => !this.#conditions.isEmpty,
      moved: () => this.#moved(),
      failed: (error) => this.#fail(error instanceof Error ? error : new Error(String(error))),
    });
    gateway.serve({
      get nowUs() {
        return world.nowUs;
      },
      whyDown: (node) => {
        if (this.#failure !== null) return "The cluster has halted.";
        return this.#isRunning(node) ? null : `n${node} is not running.`;
      },
      act: (body) => this.#tryAct(body, true),
      hurry: () => this.#pacer.hurry(),
      log: (text) => this.#write(text),
    });
  }

  controls(options: ClusterOptions): Cluster {
    const world = this.#world;
    const log = this.#log;
    const { nodeCount } = world.options;
    const act = (body: ActionBody): Promise<void> => this.#act(body);
    const context: ClusterContext = {
      options,
      world,
      gateway: this.#gateway,
      pacer: this.#pacer,
      act: (body) => {
        this.#throwIfHalted();
        throwIfRejected(this.#tryAct(body));
        this.#pacer.hurry();
      },
      wait: async (check, { timeoutMs = WAIT_MS } = {}) => {
        this.#throwIfHalted();
        await this.#conditions.wait(check, timeoutMs);
      },
      log: (text) => this.#write(text),
      throwIfHalted: () => this.#throwIfHalted(),
    };
    return {
      ...pageActions(act),
      ...recordMethods(context),
      ...faultMethods(context),
      ...timeMethods(context),
      act,
      brokers: (world.options.advertisedAddresses ?? []).slice(0, nodeCount),
      get log() {
        return log.lines;
      },
      cut: (...nodes) => act({ kind: "cut", nodes }),
      heal: (...nodes) => act({ kind: "heal", ...(nodes.length > 0 && { nodes }) }),
      slowDisk: (node, isSlow = true) =>
        act({ kind: "diskFault", node, fault: "slow", on: isSlow }),
      loseMessages: (lossPercent) => act({ kind: "setNetwork", ...world.network, lossPercent }),
      leaderOf: (topic, partition = 0, wait = {}) => this.#leaderOf(topic, partition, wait),
      waitFor: async (condition, { timeoutMs = WAIT_MS } = {}) => {
        this.#throwIfHalted();
        await this.#conditions.wait(checkFor(condition), timeoutMs);
      },
      save: (file, options) => saveRun(world, file, options),
      watch: (port = 0) => this.#watch(port),
      stop: () => (this.#stopped ??= this.#stop()),
    };
  }

  #tryAct(body: ActionBody, isValid = false): ActionResult {
    const atUs = this.#world.nowUs;
    const result = this.#world.act(body, isValid);
    if (result.ok) this.#openPage?.acted({ ...body, atUs });
    return result;
  }

  // oxlint-disable-next-line typescript/require-await -- Errors must reject the promise instead of throwing.
  async #act(body: ActionBody): Promise<void> {
    this.#throwIfHalted();
    throwIfRejected(this.#tryAct(body));
    this.#pacer.hurry();
  }

  async #leaderOf(
    topic: string,
    partition: number,
    { timeoutMs = WAIT_MS }: WaitOptions,
  ): Promise<number> {
    this.#throwIfHalted();
    const key = partitionKey(topic, partition);
    const leader = (): number => {
      const known = mostUpToDateBroker(this.#world.processes)?.metadata.partitions.get(key);
      return known !== undefined && this.#isRunning(known.leader) ? known.leader : NO_NODE;
    };
    const check = (): string | null => (leader() === NO_NODE ? `${key} has no leader.` : null);
    await this.#conditions.wait(check, timeoutMs);
    return leader();
  }

  async #watch(port: number): Promise<string> {
    const folder = pageFolder();
    if (folder === null) throw new Error(NOT_BUILT);
    const world = this.#world;
    const host = {
      get run() {
        return world.run;
      },
      get nowUs() {
        return world.nowUs;
      },
      act: (body: ActionBody) => this.#act(body),
    };
    this.#page ??= LivePage.open(host, folder, port);
    try {
      this.#openPage = await this.#page;
      return this.#openPage.address;
    } catch (error) {
      this.#page = null;
      throw error;
    }
  }

  async #stop(): Promise<void> {
    this.#pacer.stop();
    this.#conditions.fail(new Error("The cluster was stopped."));
    const closed = this.#gateway.close();
    (await this.#page?.catch(() => null))?.close();
    await closed;
    const failure = this.#failure;
    this.#failure ??= new Error("The cluster was stopped.");
    if (failure !== null) throw failure;
  }

  #moved(): void {
    this.#syncWallClock();
    this.#openPage?.moved(this.#world.nowUs);
    const { violation, processes } = this.#world;
    if (violation !== null) {
      return this.#fail(new Error(`${violation.rule}: ${violation.text}`));
    }
    for (const { node, broker, state, incarnation } of processes) {
      if (state !== "stopped" || this.#loggedStops.get(node) === incarnation) continue;
      this.#loggedStops.set(node, incarnation);
      this.#write(`n${node} stopped. ${broker?.stopped ?? ""}`);
    }
    this.#gateway.dropSilent();
    this.#conditions.check();
  }

  #fail(error: Error): void {
    if (this.#failure !== null) return;
    this.#failure = error;
    this.#write(error.message);
    this.#pacer.stop();
    this.#gateway.dropAll();
    this.#conditions.fail(error);
  }

  #write(text: string): void {
    this.#log.write({ atUs: this.#world.nowUs, text });
  }

  #throwIfHalted(): void {
    if (this.#failure !== null) throw this.#failure;
  }

  #isRunning(node: number): boolean {
    return this.#world.processes[node - 1]?.state === "running";
  }
}

function throwIfRejected(result: ActionResult): void {
  if (!result.ok) throw new Error(result.message);
}
