import { formatSeconds, nodeName } from "../../../base/format.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { Broker, BrokerInput } from "../../../broker/index.ts";
import type { ConfState, Message } from "../../../raft/index.ts";
import type { Report } from "../checker.ts";
import { isQuorum } from "../raft/quorum.ts";
import { READ_QUORUM } from "../rules.ts";

/** The number of heartbeat contexts to remember. */
const CONTEXTS_KEPT = 64;

/** Checks the reads of one incarnation of a leader against the heartbeats that its followers answered. */
export class ReadQuorum {
  readonly #broker: Broker;
  readonly #report: Report;
  /** When each context was first sent, by term and context. */
  readonly #sentAtUs = new Map<string, number>();
  /** For each follower, when the newest context that it has returned was first sent. */
  readonly #heardAsOfUs = new Map<NodeId, number>();
  /** The latest read, if it started on the leader and has not been confirmed. */
  #pending: { readonly startedAtUs: number; readonly config: ConfState } | null = null;
  #nowUs = 0;

  constructor(broker: Broker, report: Report) {
    this.#broker = broker;
    this.#report = report;
  }

  sending(message: Message): void {
    if (message.type !== "MsgHeartbeat" || message.context === null) return;
    const sent = this.#sentAtUs;
    if (!sent.has(keyOf(message))) sent.set(keyOf(message), this.#nowUs);
    if (sent.size > CONTEXTS_KEPT) sent.delete(sent.keys().next().value!);
  }

  /** `trustsClock` is false while leases promise nothing. */
  stepped(input: BrokerInput, nowUs: number, trustsClock: boolean): void {
    this.#nowUs = nowUs;
    if (input.kind === "peerMessage" && input.message.kind === "raft" && input.message.group === 0)
      this.#received(input.from, input.message.message);
    const { raft, lastRead: read, config } = this.#broker;
    if (read === null || raft === null) return;
    if (input.kind === "readMetadata" && read.mode !== "local")
      this.#pending = { startedAtUs: nowUs, config: raft.status().confState };
    if (raft.role !== "leader" || read.mode === "local" || read.state === "failed")
      this.#pending = null;
    if (this.#pending === null || read.state === "confirming") return;
    const { startedAtUs } = this.#pending;
    if (read.leaseLeftUs === undefined) {
      const text = "served a read before a majority had responded to a heartbeat sent after it";
      this.#require(startedAtUs, text);
    } else if (trustsClock) {
      // A follower's first tick may come right after the heartbeat.
      const sinceUs = nowUs + read.leaseLeftUs - (config.electionTicks - 1) * config.tickUs;
      const text = `held a lease for another ${formatSeconds(read.leaseLeftUs)}, but its followers may elect a new leader sooner`;
      this.#require(sinceUs, text);
    }
    this.#pending = null;
  }

  #received(from: NodeId, message: Message): void {
    if (message.type !== "MsgHeartbeatResp" || message.context === null) return;
    const sentAtUs = this.#sentAtUs.get(keyOf(message)) ?? this.#nowUs;
    this.#heardAsOfUs.set(from, Math.max(sentAtUs, this.#heardAsOfUs.get(from) ?? 0));
  }

  /** A quorum must have answered a heartbeat that was sent at `sinceUs` or later. */
  #require(sinceUs: number, text: string): void {
    const { id, raft } = this.#broker;
    const hasResponded = (voter: NodeId): boolean =>
      voter === id || (this.#heardAsOfUs.get(voter) ?? -Infinity) >= sinceUs;
    const configs = [this.#pending!.config, raft!.status().confState];
    if (configs.some((config) => isQuorum(config, hasResponded))) return;
    this.#report(READ_QUORUM, `${nodeName(id)} ${text}.`, { nodes: [id] });
  }
}

const keyOf = ({ term, context }: Message): string => `${term} ${context?.join()}`;
