/**
 * Plays random futures of a controller, because few runs combine lost proposals, failovers, lost disks and removals.
 * A future has no network, Raft or disk, so it is far cheaper than a run.
 */
import { nodeId } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import { createTopics } from "../../../broker/apis/topics/createTopics.ts";
import { electLeaders } from "../../../broker/apis/topics/electLeaders.ts";
import { DEFAULT_BROKER_CONFIG } from "../../../broker/config.ts";
import { Admin } from "../../../broker/console/admin.ts";
import type { BrokerConfig } from "../../../broker/index.ts";
import type { Request } from "../../../wire/index.ts";
import { pick, splitChance, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import type { Breach } from "../checker.ts";
import type { RequestChecker, ServedStep } from "../requests/servedRequests.ts";
import { isDryRun } from "./adminRequests.ts";
import { anyChange, INTERNAL_TOPICS, PEERS, TOPICS } from "./metadataChanges.ts";
import { ScratchController, TICK_US, TIMEOUT_MS_MAX } from "./scratchController.ts";

const STARTS_MAX = 8;
const STEP_COUNT = 40;
const SELF = nodeId(1);
const NODES = [...PEERS, nodeId(PEERS.length + 1)];

/** The possible weights of each step. */
const STEPS = [
  ["tick", [16]],
  ["change", [2, 6]],
  ["startOrStop", [2, 4]],
  ["oddHeartbeat", [1, 2]],
  ["join", [3, 12]],
  ["administer", [1, 4]],
  ["create", [1, 4]],
  ["elect", [1, 2]],
  ["failOver", [0, 2]],
] as const;

/** Starts two futures whenever a client only validates a request, which keeps the cost out of most other runs. */
export class ControllerFutures implements RequestChecker {
  #left = STARTS_MAX;

  stepped({ broker, begun, nowUs }: ServedStep): Breach | null {
    if (this.#left === 0 || !begun.some(({ request }) => isDryRun(request))) return null;
    const chance = splitChance(nowUs, "controller", broker.id, this.#left--);
    return playController(chance) ?? playController(chance);
  }
}

export function playController(chance: Chance): Breach | null {
  const future = new Future(anyConfig(chance), chance);
  const steps = STEPS.map(([step, weights]) => [step, pick<number>(chance, weights)] as const);
  const played = ["start"];
  while (played.length < STEP_COUNT && future.breach === null) {
    const step = weighted(chance, steps);
    played.push(step);
    future[step]();
    future.progress();
  }
  if (future.breach === null) return null;
  const text = `In a possible future (${played.join(", ")}), the controller ${future.breach.text}.`;
  return { ...future.breach, text };
}

function anyConfig(chance: Chance): BrokerConfig {
  return {
    ...DEFAULT_BROKER_CONFIG,
    id: SELF,
    peers: PEERS,
    random: chance.below,
    ...(chance.below(2) === 0 && { rack: "r1" }),
    strictConfigs: chance.below(4) > 0,
    autoCreateTopics: chance.below(3) === 0,
    topicDefaults: { "unclean.leader.election.enable": "true" },
    offsetsTopicPartitions: 2,
    transactionTopicPartitions: 1,
    tickUs: TICK_US,
    brokerSessionTimeoutUs: chance.between(1, 2) * TICK_US,
    proposalRetryUs: chance.between(1, 2) * TICK_US,
    preferredLeaderCheckUs: chance.below(4) * TICK_US,
    controls: { preVote: true, heldLearners: new Set(chance.below(4) === 0 ? NODES : []) },
  };
}

/** The other brokers and the clients around a controller. */
class Future extends ScratchController {
  readonly #chance: Chance;
  /** The brokers that send heartbeats. */
  readonly #running: Set<NodeId>;
  readonly #incarnations = new Map(NODES.map((node) => [node, 1]));
  #isShuttingDown = false;

  constructor(config: BrokerConfig, chance: Chance) {
    super(config);
    this.#chance = chance;
    this.#running = new Set(NODES.filter(() => !this.#oneIn(3)));
    const isNew = this.#oneIn(4);
    for (const node of PEERS.slice(0, isNew ? chance.below(PEERS.length) : undefined))
      this.apply({ kind: "addNode", node, address: "", generation: 0 });
    for (let left = isNew ? 0 : 20; left > 0; left--) this.change();
    this.become("leader");
    const topic = pick(chance, config.autoCreateTopics ? TOPICS : INTERNAL_TOPICS);
    this.step(() => this.context.topics.requestTopic(topic));
  }

  /** Usually ends the election, and commits all proposals. */
  progress(): void {
    if (this.activeSinceUs === null && this.#oneIn(2))
      this.become(this.isLeader ? "controller" : "leader");
    for (let left = 3; left > 0 && this.uncommitted.length > 0 && !this.#oneIn(4); left--)
      this.finish(this.#oneIn(6));
    this.isDropping = this.#oneIn(8);
  }

  tick(): void {
    this.context.clock.nowUs += TICK_US;
    this.match = this.#chance.below(2);
    this.step(() => this.controller.tick(), { kind: "tick" });
    for (const node of this.#running) if (!this.#oneIn(3)) this.#heartbeat(node);
  }

  change(): void {
    const commands = anyChange(this.metadata, this.#chance);
    this.step(() => commands.forEach((command) => this.apply(command)));
  }

  /** The controller itself only withholds its heartbeats. */
  startOrStop(): void {
    const node = pick(this.#chance, NODES);
    if (this.#running.delete(node)) return;
    this.#running.add(node);
    if (node !== SELF) this.#incarnations.set(node, this.#incarnations.get(node)! + 1);
  }

  /** A heartbeat that is from an earlier incarnation, or announces a shutdown. */
  oddHeartbeat(): void {
    const node = pick(this.#chance, NODES);
    if (node !== SELF) return this.#heartbeat(node, this.#chance.below(2), this.#oneIn(2));
    this.#isShuttingDown = true;
    this.step(() => {}, { kind: "handOver" });
  }

  join(): void {
    const node = pick(this.#chance, NODES.slice(1));
    const known = this.metadata.nodes.get(node);
    const drawn = (known?.generation ?? 0) + pick(this.#chance, [0, 0, 0, -1, 1]);
    // An initial member must not look like a new node.
    const generation = Math.max(known === undefined && PEERS.includes(node) ? 1 : 0, drawn);
    const lostDisk = pick(this.#chance, [null, null, "empty", "outdated"] as const);
    this.#request({ api: "join", node, address: "", generation, ...(lostDisk && { lostDisk }) });
  }

  administer(): void {
    const target = { node: pick(this.#chance, NODES), address: "" };
    const command = { kind: pick(this.#chance, ["addNode", "removeNode"] as const), ...target };
    this.#request({ api: "admin", command, timeoutMs: this.#anyTimeoutMs() });
  }

  create(): void {
    const defaults = { partitionCount: -1, replicationFactor: -1, assignments: [], configs: [] };
    const topics = [{ topic: pick(this.#chance, TOPICS), ...defaults }];
    const timeoutMs = this.#anyTimeoutMs();
    this.#request({ api: "createTopics", topics, validateOnly: false, timeoutMs });
  }

  elect(): void {
    const partitions = [...this.metadata.partitions.values()];
    const electionType = pick(this.#chance, [0, 1, 1]);
    const timeoutMs = this.#anyTimeoutMs();
    this.#request({ api: "electLeaders", partitions, electionType, timeoutMs });
  }

  failOver(): void {
    this.become("follower");
  }

  #heartbeat(node: NodeId, age = 0, wantShutDown = node === SELF && this.#isShuttingDown): void {
    const rack = this.broker.config.rack !== undefined && { rack: `r${node % 2}` };
    const incarnation = this.#incarnations.get(node)! - age;
    this.#request({ api: "brokerHeartbeat", brokerId: node, incarnation, wantShutDown, ...rack });
  }

  /** Every request arrives as a forwarded one. */
  #request(request: Request): void {
    const { context, controller, members } = this;
    const correlationId = ++context.out.lastCorrelationId;
    const origin = { kind: "peer", from: SELF, correlationId } as const;
    const message = { kind: "request", correlationId, generation: 0, request } as const;
    const handle = (): void => {
      if (request.api === "brokerHeartbeat") controller.heartbeat(origin, request);
      if (request.api === "join") members.join(origin, request);
      if (request.api === "admin")
        new Admin(context, context.changes, members).handle(origin, request);
      if (request.api === "createTopics") createTopics(context, origin, request);
      if (request.api === "electLeaders") electLeaders(context, origin, request);
    };
    this.step(handle, { kind: "peerMessage", from: SELF, message });
  }

  #anyTimeoutMs(): number {
    return this.#chance.between(0, TIMEOUT_MS_MAX);
  }

  #oneIn(odds: number): boolean {
    return this.#chance.below(odds) === 0;
  }
}
