import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { isMember, METADATA_VERSION } from "../../metadata/index.ts";
import { PROPOSALS_PER_STEP_MAX, Proposer } from "../consensus/proposer.ts";
import { leaderProposed } from "../event.ts";
import { othersOf } from "../identity/diskMarks.ts";
import type { DiskMark } from "../identity/diskMarks.ts";
import { incarnationAfter } from "../identity/incarnation.ts";
import type { Partitions } from "../replicas/partitions.ts";
import type { Controller, ControllerContext } from "./controller.ts";
import { leadBy } from "./elector.ts";

interface BrokerLifecycleContext extends ControllerContext {
  readonly partitions: Pick<Partitions, "ledBeforeRestart" | "incarnation">;
}

/**
 * Registers this broker with the controller and sends heartbeats (Kafka: BrokerLifecycleManager). After a
 * restart, it also requests new leader epochs for the partitions that the broker was leading.
 */
export class BrokerLifecycle {
  readonly #context: BrokerLifecycleContext;
  readonly #controller: Controller;
  readonly #canWrite: () => boolean;
  readonly #diskMarks: () => readonly DiskMark[];
  readonly #proposer: Proposer;
  #heartbeatAtUs = Number.NEGATIVE_INFINITY;
  #heartbeatTo: NodeId = NO_NODE;
  /** When set, heartbeats tell the controller that this broker is about to shut down. */
  wantShutDown = false;

  constructor(
    context: BrokerLifecycleContext,
    controller: Controller,
    canWrite: () => boolean,
    diskMarks: () => readonly DiskMark[] = () => [],
  ) {
    const { metadataLog, clock, config } = context;
    this.#context = context;
    this.#controller = controller;
    this.#canWrite = canWrite;
    this.#diskMarks = diskMarks;
    this.#proposer = new Proposer(metadataLog, clock, config.proposalRetryUs);
  }

  /**
   * The broker epoch of this incarnation; null until it has registered. The broker does not fetch until then,
   * so that a fetch from an earlier incarnation cannot add this one to an ISR (KIP-903).
   */
  get brokerEpoch(): number | null {
    const { state, config, partitions } = this.#context;
    const known = state.metadata.nodes.get(config.id);
    return known?.incarnation === partitions.incarnation ? known.brokerEpoch : null;
  }

  /**
   * Sends a heartbeat to a new controller immediately. Otherwise the controller might fence this broker and
   * remove it from ISRs that it is about to rejoin.
   */
  run(): void {
    const { metadataLog, partitions } = this.#context;
    if (metadataLog.leader !== this.#heartbeatTo) this.sendHeartbeat();
    const ledBefore = partitions.ledBeforeRestart;
    if (ledBefore.size > 0 && this.brokerEpoch !== null) {
      this.#requestNextEpochs(ledBefore);
    }
  }

  tick(): void {
    const { config, clock } = this.#context;
    if (clock.nowUs - this.#heartbeatAtUs >= config.brokerHeartbeatIntervalUs) {
      this.sendHeartbeat();
      this.#requestJoin();
    }
  }

  /**
   * A node that is not an initial voter, or whose disk was replaced, sends join requests until it becomes a
   * member.
   */
  #requestJoin(): void {
    const { config, clock, out, state } = this.#context;
    const { generation } = out;
    const { id, peers, addressOf } = config;
    if (generation === 0 && (peers.length === 0 || peers.includes(id))) return;
    if (isMember(state.metadata, id)) return;
    this.#heartbeatAtUs = clock.nowUs;
    // The request goes to all peers: a non-member gets no messages from the leader, so its last known leader
    // may be stale.
    for (const peer of othersOf(id, peers, this.#diskMarks())) {
      out.sendRequest(peer, { api: "join", node: id, address: addressOf(id), generation });
    }
    out.event({ kind: "joinAsked", generation });
  }

  sendHeartbeat(): void {
    const { config, clock, metadataLog, out, state, partitions } = this.#context;
    const { leader } = metadataLog;
    this.#heartbeatTo = leader;
    if (leader === NO_NODE) return;
    // Withholding heartbeats makes the controller move this broker's partitions to other leaders.
    if (!this.#canWrite()) return;
    const known = state.metadata.nodes.get(config.id);
    // Incarnations must increase, even if the clock has been set back since the previous one.
    if (known !== undefined && known.incarnation > partitions.incarnation) {
      partitions.incarnation = incarnationAfter(known.incarnation, config);
    }
    const { id: brokerId, rack, advertised, diskId } = config;
    const { incarnation } = partitions;
    const heartbeat = {
      brokerId,
      incarnation,
      ...(rack !== undefined && { rack }),
      ...advertised,
      ...(diskId !== undefined && { diskId }),
      ...(this.wantShutDown && { wantShutDown: true }),
      ...(config.metadataVersion === undefined && { metadataVersion: METADATA_VERSION }),
    };
    if (leader === config.id) {
      this.#controller.heartbeatReceived(heartbeat);
      return;
    }
    this.#heartbeatAtUs = clock.nowUs;
    out.sendRequest(leader, { api: "brokerHeartbeat", ...heartbeat });
  }

  /**
   * A restarted leader does not know which ISR changes it had proposed, so it resumes leadership only in a
   * new epoch.
   */
  #requestNextEpochs(ledBefore: Partitions["ledBeforeRestart"]): void {
    const { id } = this.#context.config;
    let left = PROPOSALS_PER_STEP_MAX;
    for (const [key, metadata] of ledBefore) {
      if (left-- === 0) return;
      const command = leadBy(metadata, id, false);
      if (this.#proposer.propose(key, command, metadata))
        this.#context.out.event(leaderProposed(id, command, "restarted"));
    }
  }
}
