import type { NodeId } from "../../../base/ids.ts";
import type { Broker, BrokerInput } from "../../../broker/index.ts";
import { isAlive } from "../../../metadata/index.ts";
import type { AdminResponse } from "../../../wire/index.ts";
import type { PeerProblems } from "../brokerLoop.ts";

/** An election takes up to two election timeouts, and must not fail the health checks of all brokers. */
const SILENT_ELECTION_TIMEOUTS = 3;
const DISK_STALL_US = 5_000_000;

/** Why a broker is not serving clients. */
export interface Problem {
  /** False if the broker is starting, stopping or fenced, which the cluster's metadata already reflects. */
  readonly isFault: boolean;
  readonly message: string;
}

/** Process state that the broker itself cannot see. */
export interface ProcessState extends PeerProblems {
  /** How long the disk has been working on the current sync. */
  diskStalledUs(atUs: number): number;
  securityProblem(): string | null;
}

/** Decides whether a broker is healthy. Without a controller its metadata is stale, so it also tracks its peers. */
export class BrokerHealth {
  /** Why the broker has not opened its data directory yet; null once it does. */
  waitingReason: string | null = null;
  readonly #process: ProcessState;
  readonly #heardAtUs = new Map<NodeId, number>();
  #broker: Broker | null = null;
  #nowUs = 0;
  #controllerHeardAtUs = 0;
  #wasWaiting = false;
  #isStopping = false;

  constructor(process: ProcessState) {
    this.#process = process;
  }

  stepped(broker: Broker, input: BrokerInput | null, atUs: number): void {
    this.#broker = broker;
    this.#nowUs = atUs;
    const from = input?.kind === "peerMessage" ? input.from : broker.id;
    this.#heardAtUs.set(from, atUs);
    const isWaiting = broker.waitingReason !== null;
    if (
      input === null ||
      (!isWaiting && (this.#wasWaiting || from === (broker.raft?.lead ?? broker.id)))
    ) {
      this.#controllerHeardAtUs = atUs;
    }
    this.#wasWaiting = isWaiting;
    if (input?.kind === "handOver") this.#isStopping = true;
  }

  /** Null while the broker is healthy. */
  problem(): Problem | null {
    const broker = this.#broker;
    if (broker === null)
      return absent(this.waitingReason ?? "The broker is reading its data directory.");
    if (broker.waitingReason !== null) {
      // Founders rarely start at the same instant.
      const isFault = !this.#isRecent(broker, this.#controllerHeardAtUs);
      return { isFault, message: [broker.waitingReason, ...this.warnings()].join(" ") };
    }
    const fault = this.#fault(broker);
    if (fault !== null) return { isFault: true, message: fault };
    if (this.#isStopping) return absent("The broker is shutting down.");
    if (broker.isInService) return null;
    const known = broker.metadata.nodes.get(broker.id);
    return known?.state === "member" && known.isFenced && broker.brokerEpoch !== null
      ? absent("The broker is fenced: the controller is not receiving its heartbeats.")
      : absent(["The broker has not joined the cluster yet.", ...this.warnings()].join(" "));
  }

  /** The peers that this broker cannot talk to. They do not make it unhealthy, or one would fail all probes. */
  warnings(): readonly string[] {
    return [...this.#process.rejections(), ...this.#process.unreachable()];
  }

  /** Without a controller no broker gets fenced, so count only the brokers heard from recently. */
  isAlive(node: NodeId): boolean {
    const broker = this.#broker;
    if (broker === null || !isAlive(broker.metadata, node)) return false;
    return (
      this.#isRecent(broker, this.#controllerHeardAtUs) ||
      this.#isRecent(broker, this.#heardAtUs.get(node))
    );
  }

  /** Adds this broker's fault to a response to `health`, which is otherwise computed from the metadata alone. */
  amended(response: AdminResponse): AdminResponse {
    const { result } = response;
    const problem = this.problem();
    if (result?.facts[0]?.name !== "health" || problem?.isFault !== true) return response;
    // A waiting broker reports that itself.
    if (this.#broker?.waitingReason !== null) return response;
    const facts = [{ name: "health", value: "critical" }, ...result.facts.slice(1)];
    const rows = [[problem.message, `n${this.#broker?.id}`], ...result.rows];
    return { ...response, result: { ...result, facts, rows } };
  }

  #fault(broker: Broker): string | null {
    if (broker.stopped !== null) return broker.stopped;
    if (broker.outOfService !== null)
      return `${broker.outOfService}${broker.isDiskEmpty ? " Check that its volume is mounted." : ""}`;
    if (broker.isDiskFull) return "The disk is full.";
    if (this.#process.diskStalledUs(this.#nowUs) >= DISK_STALL_US) {
      return `The disk has not completed a write for ${DISK_STALL_US / 1_000_000} s.`;
    }
    if (!this.#isRecent(broker, this.#controllerHeardAtUs)) {
      const finding =
        this.#process.rejections().length > 0
          ? "No controller is reachable."
          : "No controller is reachable: a majority of the brokers must be running and connected.";
      return [finding, ...this.warnings()].join(" ");
    }
    return this.#process.securityProblem();
  }

  #isRecent({ config }: Broker, atUs: number = Number.NEGATIVE_INFINITY): boolean {
    return this.#nowUs - atUs < SILENT_ELECTION_TIMEOUTS * config.electionTicks * config.tickUs;
  }
}

const absent = (message: string): Problem => ({ isFault: false, message });
