import { formatSeconds, nodeName } from "../../../core/base/format.ts";
import { NO_NODE } from "../../../core/base/ids.ts";
import type { NodeId } from "../../../core/base/ids.ts";
import type { ClusterMetadata, MetadataCommand } from "../../../core/metadata/index.ts";
import type {
  BrokerHeartbeatRequest,
  JoinRequest,
  JoinResponse,
} from "../../../core/wire/index.ts";
import type { ServedStep } from "../requests/servedRequests.ts";
import { BROKER_LIFECYCLE, NO_NEEDLESS_WORK } from "../../../core/invariants/rules.ts";
import type { Watch } from "./watch.ts";

export const LIFECYCLE_ADVANCES = { ...BROKER_LIFECYCLE, isLiveness: true };

/** The active controller's view of another broker. */
interface Session {
  /** The time of the last heartbeat, or else when the controller first knew the broker. */
  readonly atUs: number;
  readonly heartbeat: BrokerHeartbeatRequest | null;
  /** True if the broker wants to shut down, or was fenced and has not sent this controller a heartbeat. */
  readonly isClosed: boolean;
}

/** Checks the heartbeats that a broker sends, and whom it registers, fences and unfences as the controller. */
export class Sessions {
  /** The brokers that have reported a lost disk since their last heartbeat. */
  readonly lostDisks: Set<NodeId> = new Set();
  /** The join request that this step responded to. */
  join: { readonly request: JoinRequest; readonly response: JoinResponse } | null = null;
  /** Whether the last heartbeat that the active controller received was from a removed or restarted broker. */
  wasHeartbeatStale = false;
  readonly #watch: Watch;
  readonly #sessions = new Map<NodeId, Session>();
  readonly #joinedAtUs = new Map<NodeId, number>();
  #activeSinceUs: number | null = null;
  #nodes: ClusterMetadata["nodes"] | null = null;
  #nowUs = 0;
  #tickAtUs = 0;
  #isShuttingDown = false;
  #wasFull = false;
  #leader: NodeId = NO_NODE;
  /** The time of this broker's last heartbeat to that leader. */
  #sentAtUs = -Infinity;
  #sentIncarnation: number | null = null;
  #ticksWithoutJoin = 0;

  constructor(watch: Watch) {
    this.#watch = watch;
  }

  /** Whether the controller may consider the broker's session ended. */
  mayHaveEnded(node: NodeId): boolean {
    return node !== this.#watch.broker.id && this.#hasEnded(node, this.#nowUs);
  }

  /** Whether the session has ended, and the controller has had the time to notice. */
  mustHaveEnded(node: NodeId): boolean {
    const { broker, slackUs } = this.#watch;
    return node !== broker.id && this.#hasEnded(node, this.#tickAtUs - slackUs);
  }

  /** Whether the node has sent this controller a join request within a session timeout. */
  wantsToJoin(node: NodeId): boolean {
    const silentUs = this.#nowUs - (this.#joinedAtUs.get(node) ?? -Infinity);
    return silentUs <= this.#watch.broker.config.brokerSessionTimeoutUs;
  }

  stepped(step: ServedStep): void {
    const { activeSinceUs, broker, commands, idleUs, slackUs } = this.#watch;
    const { input, nowUs } = step;
    this.#nowUs = nowUs;
    if (input.kind === "tick") this.#tickAtUs = nowUs;
    if (input.kind === "handOver") this.#isShuttingDown = true;
    this.#checkSent(step);
    if (input.kind === "tick" && this.#watch.checksProgress) this.#checkJoining();
    this.#receive(step);
    if (activeSinceUs !== this.#activeSinceUs) {
      this.#activeSinceUs = activeSinceUs;
      this.#sessions.clear();
      this.#joinedAtUs.clear();
      this.#nodes = null;
    }
    const { nodes } = broker.metadata;
    if (activeSinceUs !== null && nodes !== this.#nodes) {
      this.#nodes = nodes;
      for (const { node, isFenced, state, incarnation } of nodes.values()) {
        const announced = this.#sessions.get(node)?.heartbeat?.incarnation ?? -1;
        if (state === "removed" && announced > incarnation) this.#sessions.delete(node);
        if (state !== "removed" && !this.#sessions.has(node))
          this.#sessions.set(node, { atUs: nowUs, heartbeat: null, isClosed: isFenced });
      }
    }
    for (const command of commands) this.#checkProposal(command);
    if (input.kind === "tick" && idleUs >= slackUs) this.#checkOwed();
  }

  #hasEnded(node: NodeId, atUs: number): boolean {
    const session = this.#sessions.get(node);
    if (session === undefined) return this.#activeSinceUs !== null;
    const { brokerSessionTimeoutUs } = this.#watch.broker.config;
    return session.isClosed || atUs - session.atUs > brokerSessionTimeoutUs;
  }

  #checkSent({ outputs, input, nowUs }: ServedStep): void {
    const watch = this.#watch;
    const { id, raft, wal, config, metadata } = watch.broker;
    const leader = raft?.lead ?? NO_NODE;
    if (leader !== this.#leader || input.kind === "handOver") this.#sentAtUs = -Infinity;
    if (leader !== this.#leader) this.#ticksWithoutJoin = 0;
    this.#leader = leader;
    const wasFull = this.#wasFull;
    this.#wasFull = wal?.isFull === true;
    for (const output of outputs) {
      if (output.kind !== "send" || output.message.kind !== "request") continue;
      const { request } = output.message;
      if (request.api === "join") this.#ticksWithoutJoin = 0;
      if (request.api !== "brokerHeartbeat") continue;
      if (wasFull && this.#wasFull)
        watch.fail(BROKER_LIFECYCLE, "sent a heartbeat, although it cannot write to its disk");
      if (request.rack !== config.rack || (request.wantShutDown ?? false) !== this.#isShuttingDown)
        watch.fail(BROKER_LIFECYCLE, "sent a heartbeat that misreports its rack or its shutdown");
      if (nowUs - this.#sentAtUs < config.brokerHeartbeatIntervalUs / 2)
        watch.fail(NO_NEEDLESS_WORK, "sent two heartbeats within half of their interval");
      const last = this.#sentIncarnation ?? request.incarnation;
      if (request.incarnation !== last && (metadata.nodes.get(id)?.incarnation ?? -1) <= last)
        watch.fail(BROKER_LIFECYCLE, "announced a new incarnation, although it has not restarted");
      this.#sentAtUs = nowUs;
      this.#sentIncarnation = request.incarnation;
    }
  }

  /** A new node or disk must keep requesting its admission. */
  #checkJoining(): void {
    const { id, generation, config, metadata, isDiskFull } = this.#watch.broker;
    const isNew = generation > 0 || (config.peers.length > 0 && !config.peers.includes(id));
    const isWaiting = isNew && !isDiskFull && !metadata.nodes.has(id);
    this.#ticksWithoutJoin = isWaiting ? this.#ticksWithoutJoin + 1 : 0;
    if (
      this.#ticksWithoutJoin * config.tickUs >
      2 * config.brokerHeartbeatIntervalUs + this.#watch.slackUs
    )
      this.#watch.fail(LIFECYCLE_ADVANCES, "has not requested to join the cluster");
  }

  /** A request from a disk that has been replaced gets no response, and does not count. */
  #receive({ input, outputs, nowUs }: ServedStep): void {
    this.join = null;
    if (input.kind !== "peerMessage" || input.message.kind !== "request") return;
    const { request } = input.message;
    if (request.api !== "brokerHeartbeat" && request.api !== "join") return;
    const response = outputs
      .flatMap((one) => (one.kind === "send" && one.message.kind === "response" ? one.message : []))
      .find((one) => one.response.api === request.api)?.response;
    if (response === undefined) return;
    if (request.api === "join" && request.lostDisk !== undefined) this.lostDisks.add(request.node);
    if (this.#activeSinceUs === null) return;
    if (request.api === "join") {
      if (response.api === "join") this.join = { request, response };
      if (request.lostDisk === undefined && request.generation === 0)
        this.#joinedAtUs.set(request.node, nowUs);
      return;
    }
    const { brokerId, incarnation, wantShutDown = false } = request;
    const known = this.#watch.broker.metadata.nodes.get(brokerId);
    const heard = this.#sessions.get(brokerId)?.heartbeat;
    const latest = Math.max(known?.incarnation ?? -1, heard?.incarnation ?? -1);
    this.wasHeartbeatStale = known?.state === "removed" || incarnation < latest;
    if (this.wasHeartbeatStale) return;
    this.#sessions.set(brokerId, { atUs: nowUs, heartbeat: request, isClosed: wantShutDown });
    this.lostDisks.delete(brokerId);
  }

  #checkProposal(command: MetadataCommand): void {
    const { kind } = command;
    if (kind !== "fenceBroker" && kind !== "unfenceBroker" && kind !== "registerBroker") return;
    const { node } = command;
    const { id, config } = this.#watch.broker;
    const { heartbeat, atUs = this.#nowUs } = this.#sessions.get(node) ?? {};
    const fail = (text: string): void =>
      this.#watch.fail(BROKER_LIFECYCLE, text, { nodes: [node] });
    const name = nodeName(node);
    if (kind === "fenceBroker") {
      if (node === id ? this.#isShuttingDown : this.mayHaveEnded(node)) return;
      fail(`proposed to fence ${name} only ${formatSeconds(this.#nowUs - atUs)} into its session`);
    } else if (kind === "unfenceBroker") {
      if (this.mustHaveEnded(node)) fail(`proposed to unfence ${name}, which has no session`);
    } else {
      const own = { rack: config.rack, incarnation: command.incarnation };
      const sent = node === id ? own : heartbeat;
      if (sent?.incarnation !== command.incarnation || sent.rack !== command.rack)
        fail(`proposed a registration of ${name} that does not match its latest heartbeat`);
    }
  }

  #checkOwed(): void {
    const watch = this.#watch;
    const { id, metadata } = watch.broker;
    for (const { node, state, isFenced, incarnation } of metadata.nodes.values()) {
      if (state === "removed") continue;
      const fail = (verb: string, fact: string): void => {
        const text = `has not proposed to ${verb} ${nodeName(node)}, ${fact}`;
        watch.fail(LIFECYCLE_ADVANCES, text, { nodes: [node] });
      };
      const { heartbeat } = this.#sessions.get(node) ?? {};
      if (node === id) continue;
      if ((heartbeat?.incarnation ?? -1) > incarnation) {
        if (watch.isIdle()) fail("register", "which has started again");
      } else if (!isFenced && this.mustHaveEnded(node)) fail("fence", "whose session has ended");
      else if (isFenced && heartbeat && !this.mayHaveEnded(node))
        fail("unfence", "which sends heartbeats");
    }
  }
}
