/** Sends the requests of a KIP-848 group to a simulated cluster, and changes its topics and settings. */
import type { ConsumerMember } from "../../../core/broker/groups/consumer/member.ts";
import type { AnyGroup } from "../../../core/broker/groups/shard.ts";
import { OFFSETS_TOPIC } from "../../../core/broker/replicas/internalTopic.ts";
import type { ClusterMetadata } from "../../../core/metadata/index.ts";
import type { ClientRequest } from "../../../core/wire/index.ts";
import type { Weights } from "../../../core/sim/world/chance.ts";
import * as requests from "./groupRequests.ts";
import { GROUP, GroupClients, TOPICS } from "./groupRequests.ts";
import type { GroupMove, Versions } from "./groupRequests.ts";
import type { PlainAction } from "../../../core/sim/explore/faults/actor.ts";
import type { World } from "../../../core/sim/world/world.ts";
import type { Director, Move } from "../../../core/sim/explore/director.ts";
import {
  createTopic,
  leadersOf,
  OFFSETS_KEY,
  TRANSACTIONS_KEY,
} from "../../../core/sim/explore/profiles/coordinatorMoves.ts";
import { send, usually } from "../../../core/sim/explore/profiles/rawRequests.ts";

const TOPIC_RESOURCE = 2;
const GROUP_RESOURCE = 32;

const brokerOf = (world: World) => leadersOf(world, OFFSETS_KEY)[0]?.broker;

const groupOf = (world: World): AnyGroup | undefined =>
  brokerOf(world)?.groups.find(({ groupId }) => groupId === GROUP) as AnyGroup | undefined;

const topicsOf = (world: World): ClusterMetadata["topics"] =>
  brokerOf(world)?.metadata.topics ?? new Map();

export function rosterOf(world: World): ConsumerMember[] {
  const group = groupOf(world);
  return group?.type === "consumer" ? [...group.roster.values()] : [];
}

class ExternalClients extends GroupClients {
  readonly #director: Director;

  constructor(director: Director) {
    super(director.chance, director.mistakeOdds);
    this.#director = director;
  }

  get group(): AnyGroup | undefined {
    return groupOf(this.#director.world);
  }

  get topics(): ClusterMetadata["topics"] {
    return topicsOf(this.#director.world);
  }

  get stepCount(): number {
    return this.#director.player.steps.length;
  }

  send(request: ClientRequest, versions?: Versions): void {
    send(this.#director, OFFSETS_KEY, request, versions);
  }

  wait(until: "arrived" | "calm" | "generationFormed"): void {
    const director = this.#director;
    if (until === "calm") director.calm();
    else if (until === "generationFormed") director.until([until], "heartbeat");
    else director.player.wait({ kind: "time", us: director.world.options.clientLatencyMaxUs });
  }
}

const external =
  (move: GroupMove): Move =>
  (director) =>
    move(new ExternalClients(director));

export const join: Move = external(requests.join);
const describe: Move = external(requests.describe);
export const formClassicGroup: Move = external(requests.formClassicGroup);
const offsetCommit: Move = external(requests.offsetCommit);
const offsetFetch: Move = external(requests.offsetFetch);

/** From version 5 on, the request starts the transaction implicitly. */
export const txnOffsetCommit: Move = (director, at) => {
  const [coordinator] = leadersOf(director.world, TRANSACTIONS_KEY);
  if (coordinator === undefined) return offsetCommit(director, at);
  const { producerId = -1, producerEpoch = -1 } = coordinator.broker?.transactions[0] ?? {};
  const producer = { transactionalId: "x", producerId, producerEpoch };
  if (producerId < 0)
    send(director, TRANSACTIONS_KEY, {
      api: "initProducerId",
      ...producer,
      transactionTimeoutMs: 600,
    });
  else
    send(
      director,
      OFFSETS_KEY,
      { api: "txnOffsetCommit", ...producer, ...requests.anyCommit(new ExternalClients(director)) },
      [5],
    );
};

/** An empty group accepts other requests than one with members, and random leaves rarely empty it. */
const dissolve: Move = (director, at) => {
  if (!director.act({ kind: "expireMember", group: GROUP, member: null })) return;
  for (let left = director.chance.between(1, 3); left > 0; left--)
    director.pick([offsetCommit, txnOffsetCommit, offsetFetch, describe])(director, at);
};

// Topics and administration.

const changeTopic: Move = (director) => {
  const topic = director.pick(TOPICS);
  const partitionCount = (topicsOf(director.world).get(topic)?.partitionCount ?? 0) + 1;
  if (partitionCount === 1) createTopic(director, topic, director.chance.between(1, 3));
  else if (director.oneIn(2))
    director.act({ kind: "admin", command: { kind: "deleteTopic", topic } });
  else
    director.act({ kind: "admin", command: { kind: "createPartitions", topic, partitionCount } });
};

export const configure: Move = (director) => {
  const [resourceType, resourceName, name, value] = director.pick<
    readonly [number, string, string, string]
  >([
    [GROUP_RESOURCE, GROUP, "consumer.heartbeat.interval.ms", "6000"],
    [GROUP_RESOURCE, GROUP, "consumer.session.timeout.ms", "50000"],
    [TOPIC_RESOURCE, OFFSETS_TOPIC, "max.message.bytes", "3000"],
    [TOPIC_RESOURCE, OFFSETS_TOPIC, "max.message.bytes", "3000"],
  ]);
  const configs = [{ name, configOperation: 0, value }];
  const resources = [{ resourceType, resourceName, configs }];
  send(director, OFFSETS_KEY, { api: "incrementalAlterConfigs", resources, validateOnly: false });
};

/** The test cluster's ways to disturb a group. */
const disturbGroup: Move = (director) => {
  const memberId = usually(
    director,
    director.pick(rosterOf(director.world))?.memberId ?? "stranger",
    "stranger",
  );
  director.act(
    director.pick<PlainAction>([
      { kind: "rebalance", group: GROUP },
      { kind: "expireMember", group: GROUP, member: memberId },
      { kind: "ageSession", group: GROUP, memberId, ms: director.pick(requests.TIMEOUTS_MS) },
    ]),
  );
};

export const CONSUMER_REQUESTS: Weights<Move> = [
  ...requests.GROUP_REQUESTS.map(([move, weight]) => [external(move), weight] as const),
  [txnOffsetCommit, 5],
  [changeTopic, 4],
  [disturbGroup, 2],
  [dissolve, 2],
  [configure, 1],
];
