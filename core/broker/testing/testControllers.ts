import { assert } from "../../base/assert.ts";
import { index, NO_NODE, nodeId, term } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { encodeCommand, partitionKey, withTopicId } from "../../metadata/index.ts";
import type { ClusterMetadata, MetadataCommand } from "../../metadata/index.ts";
import { confStateOf } from "../../raft/index.ts";
import type { AdminCommand, CreateTopicsRequest, Response } from "../../wire/index.ts";
import { Admin } from "../console/admin.ts";
import { Changes } from "../console/changes.ts";
import { DEFAULT_BROKER_CONFIG } from "../config.ts";
import type { BrokerConfig } from "../config.ts";
import type { MetadataLog } from "../consensus/metadataLog.ts";
import { createTopics } from "../apis/topics/createTopics.ts";
import { MetadataState } from "../consensus/metadataState.ts";
import { BrokerLifecycle } from "../controller/brokerLifecycle.ts";
import { Controller } from "../controller/controller.ts";
import { seenEpochs } from "../../metadata/clusterMetadata.ts";
import { mayPropose, METADATA_VERSION } from "../../metadata/metadataVersion.ts";
import { Topics } from "../controller/topics.ts";
import { Outbox } from "../outbox.ts";
import { Partitions } from "../replicas/partitions.ts";

const TICK_US = 100_000;

/** The response to a request; null until it arrives. */
export interface PendingResponse {
  response: Response | null;
}

/** The control-plane components of a running broker. */
interface TestController {
  readonly config: BrokerConfig;
  readonly wal: { isFull: boolean };
  readonly out: Outbox;
  readonly state: MetadataState;
  readonly controller: Controller;
  readonly topics: Topics;
  readonly changes: Changes;
  readonly admin: Admin;
  readonly lifecycle: BrokerLifecycle;
}

/**
 * The controllers of several brokers on a fake metadata log without Raft. `leader` appends to the log, and
 * `isCommitting` controls whether entries are committed. Messages are delivered immediately.
 */
export class TestControllers {
  readonly clock = { nowUs: 1 };
  leader: NodeId = NO_NODE;
  isCommitting = true;
  readonly log: MetadataCommand[] = [];
  /** All proposed commands, in order. */
  readonly proposed: MetadataCommand[] = [];
  readonly events: string[] = [];
  readonly #config: Partial<BrokerConfig>;
  readonly #peers: readonly NodeId[];
  readonly #controllers = new Map<NodeId, TestController>();
  readonly #responses: PendingResponse[] = [];
  /** The number of committed entries. */
  #committed = 0;
  /** Brokers that receive messages but send none. */
  readonly silent = new Set<number>();

  constructor(nodeCount: number, config: Partial<BrokerConfig> = {}) {
    this.#config = { metadataVersion: METADATA_VERSION, ...config };
    this.#peers = Array.from({ length: nodeCount }, (_, at) => nodeId(at + 1));
    for (const id of this.#peers) this.#controllers.set(id, this.#create(id));
  }

  get metadata(): ClusterMetadata {
    const live = [...this.#controllers].find(([id]) => !this.silent.has(id));
    assert(live !== undefined, "a broker is running");
    return live[1].state.metadata;
  }

  node(id: number): TestController {
    const controller = this.#controllers.get(nodeId(id));
    assert(controller !== undefined, `broker ${id} exists`);
    return controller;
  }

  /** Restarts a broker, which then applies the committed log. */
  restart(id: number): void {
    this.silent.delete(id);
    this.#controllers.set(nodeId(id), this.#create(nodeId(id)));
    this.settle();
  }

  /** Drops the entries that were not committed. */
  lose(): void {
    this.log.length = this.#committed;
  }

  elect(id: number): void {
    this.lose();
    this.leader = nodeId(id);
    this.settle();
  }

  /** Commits this many entries without letting the brokers react. */
  commitOnly(count: number): void {
    this.#committed = count;
    this.#apply();
  }

  /** Adds all replicas of a partition back to the ISR, as its leader would. */
  rejoin(topic: string, partition: number): void {
    const found = this.metadata.partitions.get(partitionKey(topic, partition))!;
    const isr = found.replicas;
    const brokerEpochs = isr.map((node) => this.metadata.nodes.get(node)!.brokerEpoch);
    this.propose({ kind: "updateIsr", ...seenEpochs(found), isr, brokerEpochs });
    this.settle();
  }

  run(us: number): void {
    for (let at = 0; at < us; at += TICK_US) {
      this.clock.nowUs += TICK_US;
      for (const [id, { controller, lifecycle }] of this.#controllers) {
        if (this.silent.has(id)) continue;
        controller.tick();
        lifecycle.tick();
      }
      this.settle();
    }
  }

  settle(): void {
    do {
      this.#commit();
      for (const [id, { lifecycle, controller, topics, changes }] of this.#controllers) {
        if (this.silent.has(id)) continue;
        lifecycle.run();
        controller.run();
        topics.completePending();
        changes.completePending();
      }
    } while (this.#deliver() || (this.isCommitting && this.#committed < this.log.length));
  }

  propose(command: MetadataCommand): boolean {
    if (this.leader === NO_NODE || this.silent.has(this.leader)) return false;
    if (!mayPropose(this.metadata, command)) return false;
    this.log.push(withTopicId(this.metadata, command));
    this.proposed.push(command);
    return true;
  }

  createTopics(id: number, request: CreateTopicsRequest): PendingResponse {
    const connection = this.#responses.push({ response: null }) - 1;
    const origin = { kind: "client", connection, clientId: "test", apiVersion: 7 } as const;
    createTopics(this.node(id), origin, request);
    this.settle();
    return this.#responses[connection]!;
  }

  administer(id: number, command: AdminCommand, timeoutMs = 1_000): PendingResponse {
    const connection = this.#responses.push({ response: null }) - 1;
    const origin = { kind: "admin", connection, correlationId: 1 } as const;
    this.node(id).admin.handle(origin, { api: "admin", command, timeoutMs });
    this.settle();
    return this.#responses[connection]!;
  }

  #create(id: NodeId): TestController {
    const out = new Outbox(true, this.clock.nowUs);
    out.clients = {
      respond: ({ connection }, response) => {
        this.#responses[connection]!.response = response;
      },
      refuse: (connection, reason) => out.refuse(connection, reason),
    };
    let seed: number = id;
    const random = (n: number): number => {
      seed = (Math.imul(seed, 1_103_515_245) + 12_345) & 0x7fffffff;
      return (seed >>> 8) % n;
    };
    const config = { ...DEFAULT_BROKER_CONFIG, peers: this.#peers, id, random, ...this.#config };
    const recovered = index(this.#committed);
    const partitions = new Partitions(id, new Map(), recovered, () => true, this.clock, out);
    const state = new MetadataState(partitions, out, config.metadataVersion);
    const hasApplied = (): boolean => state.appliedIndex === this.#committed;
    const isApplied = (): boolean => state.appliedIndex === this.log.length;
    const leader = (): NodeId => this.leader;
    const metadataLog: MetadataLog = {
      get leader() {
        return leader();
      },
      get isActiveLeader() {
        return leader() === id && hasApplied();
      },
      get isApplied() {
        return isApplied();
      },
      confState: confStateOf(this.#peers),
      restoring: [],
      propose: (command) => this.propose(command),
      run: () => {},
    };
    const wal = { isFull: false };
    const context = { config, clock: this.clock, out, wal, partitions, state, metadataLog };
    const controller = new Controller(context);
    const topics = new Topics(context, controller);
    const changes = new Changes(context, controller);
    const admin = new Admin(context, changes, null);
    const lifecycle = new BrokerLifecycle(context, controller, () => !wal.isFull);
    return {
      config: context.config,
      wal,
      out,
      state,
      controller,
      topics,
      changes,
      admin,
      lifecycle,
    };
  }

  #commit(): void {
    if (this.isCommitting) this.#committed = this.log.length;
    this.#apply();
  }

  #apply(): void {
    for (const [id, { state }] of this.#controllers) {
      if (this.silent.has(id)) continue;
      while (state.appliedIndex < this.#committed) {
        const at = index(state.appliedIndex + 1);
        const data = encodeCommand(this.log[at - 1]!);
        state.apply({ term: term(1), index: at, type: "EntryNormal", data });
      }
    }
  }

  /** Returns true if a message was delivered. */
  #deliver(): boolean {
    let isAny = false;
    for (const [id, { out }] of this.#controllers) {
      for (const output of out.take()) {
        if (output.kind === "event") this.events.push(`${id} ${output.event.kind}`);
        else if (output.kind === "adminReply") {
          this.#responses[output.connection]!.response = output.response;
        } else if (output.kind === "send" && output.message.kind === "request") {
          if (this.silent.has(id) || this.silent.has(output.to)) continue;
          const { correlationId, request } = output.message;
          if (request.api !== "brokerHeartbeat") continue;
          const origin = { kind: "peer", from: id, correlationId } as const;
          this.node(output.to).controller.heartbeat(origin, request);
          isAny = true;
        }
      }
    }
    return isAny;
  }
}
