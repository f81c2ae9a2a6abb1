/** Drives a controller, because few cluster runs combine lost proposals, failovers, lost disks and removals. */
import { nodeName } from "../../../base/format.ts";
import { nodeId } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import { alterConfigs } from "../../../broker/apis/alterConfigs.ts";
import { createTopics } from "../../../broker/apis/topics/createTopics.ts";
import { electLeaders } from "../../../broker/apis/topics/electLeaders.ts";
import { DEFAULT_BROKER_CONFIG } from "../../../broker/config.ts";
import { Admin } from "../../../broker/console/admin.ts";
import { CREATIONS_IN_FLIGHT_MAX } from "../../../broker/controller/controller.ts";
import type { BrokerConfig } from "../../../broker/index.ts";
import { applyCommand } from "../../../metadata/index.ts";
import { ConfigResourceType, ErrorCode, errorName } from "../../../wire/index.ts";
import type { CreatableTopic, JoinResponse, Request } from "../../../wire/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { dependentPartition } from "../../checkers/controller/expectations.ts";
import { ADMIN_RESPONSES, BROKER_LIFECYCLE } from "../../checkers/rules.ts";
import { assertNoProblem } from "../componentRun.ts";
import { wrongGenerations, wrongLifecycle } from "./brokerRuns.ts";
import {
  anyChange,
  creation,
  INTERNAL_TOPICS,
  LEGACY_CONFIGS,
  PEERS,
  replacement,
  TOPICS,
} from "./metadataChanges.ts";
import { ScratchController, TICK_US, TIMEOUT_MS_MAX } from "./scratchController.ts";

const STEP_COUNT = 36;
const SELF = nodeId(1);
const NODES = [...PEERS, nodeId(PEERS.length + 1)];
const CONFIGS = [
  ...Object.entries(LEGACY_CONFIGS).map(([name, value]) => ({ name, value })),
  ...[2 ** 15 - 1, 2 ** 15].map((length) => ({
    name: "preallocate",
    value: "true".padEnd(length),
  })),
];

/** The possible weights of each step. */
const STEPS = [
  ["tick", [16]],
  ["change", [2, 6]],
  ["startOrStop", [2, 4]],
  ["oddHeartbeat", [1, 2]],
  ["join", [3, 12]],
  ["administer", [1, 4]],
  ["create", [1, 4]],
  ["alter", [0, 1]],
  ["elect", [1, 2]],
  ["failOver", [0, 2]],
] as const;

export function playController(chance: Chance, played: string[]): void {
  const config = anyConfig(chance);
  assertNoProblem("a broker would", wrongLifecycle(config, chance) ?? wrongGenerations(chance));
  const run = new ControllerRun(config, chance);
  const steps = STEPS.map(([step, weights]) => [step, pick<number>(chance, weights)] as const);
  while (played.length < STEP_COUNT) {
    const step = weighted(chance, steps);
    played.push(step);
    run[step]();
    run.progress();
  }
  if (chance.below(12) === 0) run.flood();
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
    topicDefaults: { "unclean.leader.election.enable": "true", "max.compaction.lag.ms": "4" },
    offsetsTopicPartitions: 2,
    transactionTopicPartitions: 1,
    tickUs: TICK_US,
    brokerHeartbeatIntervalUs: 2 * TICK_US,
    brokerSessionTimeoutUs: chance.between(1, 2) * TICK_US,
    proposalRetryUs: chance.between(1, 2) * TICK_US,
    preferredLeaderCheckUs: chance.below(4) * TICK_US,
    controls: { preVote: true, heldLearners: new Set(chance.below(4) === 0 ? NODES : []) },
  };
}

/** The other brokers and the clients around a controller. */
class ControllerRun extends ScratchController {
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
    if (!isNew) this.failOver(20);
    this.become("leader");
    const topic = pick(chance, config.autoCreateTopics ? TOPICS : INTERNAL_TOPICS);
    this.step(() => this.context.topics.requestTopic(topic));
  }

  /** Usually ends the election, and commits all proposals. */
  progress(): void {
    if (this.activeSinceUs === null && this.#oneIn(2))
      this.become(this.isLeader ? "controller" : "leader");
    for (let left = 3; left > 0 && this.uncommitted.length > 0 && !this.#oneIn(4); left--)
      this.finish(this.#oneIn(6), this.#oneIn(2));
    this.isDropping = this.#oneIn(8);
  }

  tick(): void {
    this.context.clock.nowUs += TICK_US;
    this.match = this.#chance.below(2);
    this.step(() => this.controller.tick(), { kind: "tick" });
    for (const node of this.#running) if (!this.#oneIn(3)) this.#heartbeat(node);
  }

  change(commands = anyChange(this.metadata, this.#chance)): void {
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

  /** The operator must learn of a lasting obstacle to replacing a disk, and of no other. */
  join(): void {
    const node = pick(this.#chance, NODES.slice(1));
    const known = this.metadata.nodes.get(node);
    const drawn = (known?.generation ?? 0) + pick(this.#chance, [0, 0, 0, -1, 1]);
    // An initial member must not look like a new node.
    const generation = Math.max(known === undefined && PEERS.includes(node) ? 1 : 0, drawn);
    const lostDisk = pick(this.#chance, [null, null, "empty", "outdated"] as const);
    const request = {
      api: "join",
      node,
      address: "",
      generation,
      ...(lostDisk && { lostDisk }),
    } as const;
    const { errorCode, errorMessage = "" } = this.#request(request);
    if (this.activeSinceUs === null && errorCode !== ErrorCode.NOT_CONTROLLER)
      this.fail(BROKER_LIFECYCLE, "accepted a join request, although it is not active");
    if (errorCode !== ErrorCode.NONE || lostDisk === null) return;
    const isStopped = known?.state !== "removed" && this.sessions.mustHaveEnded(node);
    const key = isStopped ? dependentPartition(this.metadata, node) : undefined;
    if (key === undefined ? errorMessage.includes(`${node}`) : !errorMessage.includes(key))
      this.fail(
        BROKER_LIFECYCLE,
        `reported "${errorMessage}" to ${nodeName(node)}, on which ${key ?? "nothing"} depends`,
      );
  }

  administer(): void {
    const target = { node: pick(this.#chance, NODES), address: "" };
    const command = { kind: pick(this.#chance, ["addNode", "removeNode"] as const), ...target };
    this.#request({ api: "admin", command, timeoutMs: this.#anyTimeoutMs() });
  }

  /** The creation may be lost, or the topic replaced before it has leaders, and the client may try again. */
  create(): void {
    const topic = pick(this.#chance, TOPICS);
    do {
      const counts = this.#oneIn(8) && {
        partitionCount: 0,
        replicationFactor: this.#chance.below(2),
      };
      const topics = [
        { ...plainTopic(topic), ...counts, configs: CONFIGS.filter(() => this.#oneIn(12)) },
      ];
      this.#request({
        api: "createTopics",
        topics,
        validateOnly: false,
        timeoutMs: this.#anyTimeoutMs(),
      });
      if (this.activeSinceUs === null && this.commands.length > 0)
        this.fail(
          ADMIN_RESPONSES,
          `proposed ${topic} before it had applied the entries of earlier terms`,
        );
      if (this.#oneIn(2)) this.finish(this.#oneIn(2), false);
      if (this.#oneIn(3))
        this.change(
          replacement(topic, this.metadata, this.#chance).slice(0, this.#chance.between(1, 3)),
        );
    } while (this.#oneIn(2));
  }

  alter(): void {
    const resources = TOPICS.map((resourceName) => {
      return {
        resourceType: ConfigResourceType.TOPIC,
        resourceName,
        configs: CONFIGS.filter(() => this.#oneIn(4)),
      };
    });
    this.#request({ api: "alterConfigs", resources, validateOnly: true });
  }

  elect(): void {
    const partitions = [...this.metadata.partitions.values()];
    const electionType = pick(this.#chance, [0, 1, 1]);
    this.#request({
      api: "electLeaders",
      partitions,
      electionType,
      timeoutMs: this.#anyTimeoutMs(),
    });
  }

  /** Steps down, and catches up with a snapshot. */
  failOver(changeCount = this.#chance.below(6)): void {
    this.become("follower");
    let { metadata } = this;
    for (let left = changeCount; left > 0; left--) {
      for (const command of anyChange(metadata, this.#chance))
        metadata = applyCommand(metadata, command).state;
    }
    if (changeCount > 0) this.step(() => this.apply(metadata));
  }

  /** Requests more topics and partitions than may be uncommitted. The other checks would be slow at that size. */
  flood(): void {
    const { topics } = this.context;
    const length = CREATIONS_IN_FLIGHT_MAX + 1;
    const many = Array.from({ length }, (_, at) => plainTopic(`t${at}`));
    for (const topic of ["x", "y"]) this.apply(creation(topic, length, [SELF], this.#chance));
    topics.create(
      { api: "createTopics", topics: many, validateOnly: false, timeoutMs: 1 },
      false,
      () => {},
    );
    this.commands = [];
    this.controller.run();
    topics.completePending();
    topics.completePending();
    for (const kind of ["createTopic", "assignPartition"]) {
      const count = this.commands.filter((command) => command.kind === kind).length;
      if (count >= length)
        this.fail(ADMIN_RESPONSES, `proposed ${count} ${kind} commands at a time`);
    }
  }

  #heartbeat(node: NodeId, age = 0, wantShutDown = node === SELF && this.#isShuttingDown): void {
    const rack = this.broker.config.rack !== undefined && { rack: `r${node % 2}` };
    const fields = {
      brokerId: node,
      incarnation: this.#incarnations.get(node)! - age,
      wantShutDown,
    };
    const { errorCode } = this.#request({ api: "brokerHeartbeat", ...fields, ...rack });
    const due = this.sessions.wasHeartbeatStale ? ErrorCode.STALE_BROKER_EPOCH : ErrorCode.NONE;
    if (errorCode !== (this.activeSinceUs === null ? ErrorCode.NOT_CONTROLLER : due))
      this.fail(BROKER_LIFECYCLE, `responded to a heartbeat with ${errorName(errorCode!)}`);
  }

  /** The checks see every request as a forwarded one. Returns the first response of the step. */
  #request(request: Request): Partial<JoinResponse> {
    const { context, controller, members } = this;
    const { out, config } = context;
    const correlationId = ++out.lastCorrelationId;
    const isStrict = config.strictConfigs === true && !this.#oneIn(3);
    const origin = {
      kind: "client",
      connection: correlationId,
      clientId: "",
      apiVersion: isStrict ? 7 : 0,
    } as const;
    const message = {
      kind: "request",
      correlationId,
      generation: 0,
      request: { ...request, isStrict },
    } as const;
    const handle = (): void => {
      if (request.api === "brokerHeartbeat") controller.heartbeat(origin, request);
      if (request.api === "join") members.join(origin, request);
      if (request.api === "admin")
        new Admin(context, context.changes, members).handle(origin, request);
      if (request.api === "createTopics") createTopics(context, origin, request);
      if (request.api === "alterConfigs") alterConfigs(context, origin, request);
      if (request.api === "electLeaders") electLeaders(context, origin, request);
    };
    const [first] = this.step(handle, { kind: "peerMessage", from: SELF, message });
    return first?.kind === "send" && first.message.kind === "response"
      ? (first.message.response as JoinResponse)
      : {};
  }

  #anyTimeoutMs(): number {
    return this.#chance.between(0, TIMEOUT_MS_MAX);
  }

  #oneIn(odds: number): boolean {
    return this.#chance.below(odds) === 0;
  }
}

function plainTopic(topic: string): CreatableTopic {
  return { topic, partitionCount: -1, replicationFactor: -1, assignments: [], configs: [] };
}
