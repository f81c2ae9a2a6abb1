import { runOptionsOf } from "../../../core/host/cluster/clusterOptions.ts";
import type { ClusterOptions } from "../../../core/host/cluster/clusterOptions.ts";
import { createWorld } from "../../../core/world/world.ts";
import type { ActionBody, World } from "../../../core/sim/index.ts";
import type { Applications } from "../applications/applications.ts";
import { SimulatedApplications } from "../applications/simulated.ts";
import type { Fault } from "../steps/steps.ts";
import type { Link, Target } from "./target.ts";

/** The test cluster's options that correspond to the properties of the other targets. */
export const CLUSTER_OPTIONS: ClusterOptions = {
  run: { groupConsumerHeartbeatIntervalMs: 5_000, preferredLeaderCheckUs: 0 },
};

const START_MS = Date.UTC(2027, 0, 1);
const SETTLE_MS = 100;
const READY_MS_MAX = 60_000;

/** The test cluster's brokers in virtual time, without sockets. Only one case can run at a time. */
export class CoreTarget implements Target {
  readonly addresses: readonly string[];
  readonly #world: World;
  /** The frames that each socket has received, followed by null once it is closed. */
  readonly #inboxes: (Uint8Array | null)[][] = [[]];
  #applications: SimulatedApplications | null = null;

  /** Only `applications` needs events, which cost time. */
  constructor(brokers = 3, controllerCount = brokers, hasEvents = false) {
    const ports = Array.from({ length: brokers }, (_, at) => 9_092 + at);
    const options = {
      ...runOptionsOf({ ...CLUSTER_OPTIONS, brokers }, ports),
      controllerCount,
      wallClockStartMs: START_MS,
    };
    this.addresses = options.advertisedAddresses!;
    this.#world = createWorld(
      { seed: 1, options, actions: [] },
      {
        keepRecent: false,
        keepHistory: false,
        ...(hasEvents && { onEvent: (event) => this.#applications?.onEvent(event) }),
        decodeBase64: (text) => new Uint8Array(Buffer.from(text, "base64")),
        onSocketAnswer: (answer) =>
          this.#inboxes[answer.socket]!.push(answer.kind === "frame" ? answer.frame : null),
      },
    );
    this.#awaitReady();
  }

  nowMs(): number {
    return this.#world.wallClockMs;
  }

  async sleep(ms: number): Promise<void> {
    this.#run(ms, () => false);
  }

  connect(node: number): Link {
    const inbox: (Uint8Array | null)[] = [];
    const socket = this.#inboxes.push(inbox) - 1;
    // An action on a closed socket is rejected, which a client notices only when it reads.
    const act = (body: ActionBody): boolean => this.#world.act(body, true).ok;
    if (!act({ kind: "connect", socket, node, clientId: "oracle", address: "127.0.0.1" }))
      inbox.push(null);
    return {
      send: (frame) => act({ kind: "send", socket, frame: Buffer.from(frame).toString("base64") }),
      receive: async (timeoutMs) => {
        this.#run(timeoutMs, () => inbox.length > 0);
        return inbox[0] === null ? "connection closed" : (inbox.shift() ?? "no response");
      },
      close: () => act({ kind: "close", socket }),
    };
  }

  async settle(): Promise<void> {
    await this.sleep(SETTLE_MS);
  }

  async stopBroker(node: number, fault: Fault): Promise<void> {
    if (fault === "pause") return this.#act({ kind: "pause", node });
    if (fault === "shutDown") {
      this.#act({ kind: "shutDown", node });
      return this.#run(READY_MS_MAX, () => this.#world.processes[node - 1]!.state !== "running");
    }
    this.#act({ kind: "killProcess", node });
    if (fault === "wipe") this.#act({ kind: "wipeDisk", node });
  }

  async startBroker(node: number, fault: Fault): Promise<void> {
    if (fault === "pause") return this.#act({ kind: "resume", node });
    this.#act({ kind: "restart", node });
    this.#awaitReady();
  }

  async applications(group: string, topic: string): Promise<Applications> {
    return (this.#applications = new SimulatedApplications(this.#world, group, topic));
  }

  async stop(): Promise<void> {}

  #act(action: ActionBody): void {
    const result = this.#world.act(action);
    if (!result.ok) throw new Error(`The action ${action.kind} failed: ${JSON.stringify(result)}`);
  }

  #awaitReady(): void {
    for (let ms = 0; ms < READY_MS_MAX; ms += SETTLE_MS) {
      this.#run(SETTLE_MS, () => false);
      if (this.#world.isSettled) return this.#run(SETTLE_MS, () => false);
    }
    throw new Error(`The simulated cluster did not settle within ${READY_MS_MAX} ms.`);
  }

  #run(ms: number, isDone: () => boolean): void {
    const world = this.#world;
    const endUs = world.nowUs + Math.ceil(ms * 1_000);
    while (!isDone() && (world.nextEventAtUs() ?? Infinity) <= endUs) {
      world.stepTimestamp();
      this.#applications?.afterStep();
    }
    if (!isDone()) world.runUntil(endUs);
    if (world.violation !== null) {
      throw new Error(`An invariant was violated: ${JSON.stringify(world.violation)}`);
    }
  }
}
