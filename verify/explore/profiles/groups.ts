import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../core/broker/replicas/internalTopic.ts";
import { GROUP, TOPICS } from "./groupRequests.ts";
import { diskFault, disturb, isolate, plain, reboot } from "../../../core/explore/faults/moves.ts";
import type { World } from "../../../core/world/world.ts";
import type { Director, Move, Profile } from "../../../core/explore/director.ts";
import * as raw from "./consumerRequests.ts";
import {
  anyGroupProtocol,
  atLeaderOf,
  COMPACTION,
  COORDINATOR_OPTIONS,
  createTopic,
  EXPIRY_US,
  hasTopic,
  holdNext,
  leadersOf,
  OFFSETS_KEY,
  OUTPUT,
  startProcessor,
} from "../../../core/explore/profiles/coordinatorMoves.ts";
import { endFaults } from "../../../core/explore/profiles/isr.ts";
import { TOPIC } from "../../../core/explore/profiles/partitionMoves.ts";
import {
  boot,
  coordinatorFaults,
  RAW_OPTIONS,
  rawRound,
  shutDown,
} from "../../../core/explore/profiles/rawRequests.ts";
import { RAFT_TRIGGERS } from "../../../core/explore/profiles/triggers.ts";
import * as members from "./groupRequests.ts";

const PARTITIONS = [0, 1] as const;
const MEMBERS = [2, 3, 4] as const;
const HEARTBEAT = "consumerGroupHeartbeat";
const MEMBER_REQUESTS = [HEARTBEAT, "offsetCommit"] as const;
const PROCESSOR_REQUESTS = ["txnOffsetCommit", "endTxn"] as const;

const CLIENTS = { consumerCommitIntervalUs: 100_000 };
const ALONE = { nodeCount: 1, standalone: true };

const atCoordinator = atLeaderOf(OFFSETS_KEY);

/** A run has either simulated consumers and processors, or the much cheaper requests of external clients. */
const isRaw = ({ options }: World): boolean =>
  options.consumerCommitIntervalUs !== CLIENTS.consumerCommitIntervalUs;

const membersOf = ({ clients }: World) => clients.filter((one) => one.kind === "consumer");

/** The members are processors in a run with an output topic, and plain consumers otherwise. */
function join(director: Director): void {
  const { world } = director;
  const client = director.pick(
    MEMBERS.filter((id) => !world.clients.some((one) => one.client === id)),
  );
  if (client === undefined) return;
  if (hasTopic(world, OUTPUT)) return startProcessor(director, client);
  const groupProtocol = anyGroupProtocol(director);
  director.act({ kind: "startConsumer", client, topic: TOPIC, group: GROUP, groupProtocol });
}

const leave: Move = (director) => {
  const client = director.pick(membersOf(director.world))?.client;
  if (client !== undefined) director.act({ kind: "stopClient", client, crash: director.oneIn(2) });
};

function produce(director: Director): void {
  for (const partition of PARTITIONS) {
    const record = { key: "a", value: `v${director.player.steps.length}` };
    director.act({ kind: "produce", topic: TOPIC, partition, ...record, acks: -1, node: null });
  }
}

/** The group rebalances while one member waits for a request, or after it has crashed with one on its way. */
function slowMemberRound(director: Director): void {
  const { world, player } = director;
  endFaults(director, 1);
  produce(director);
  const type = director.pick<string>(
    hasTopic(world, OUTPUT) ? PROCESSOR_REQUESTS : MEMBER_REQUESTS,
  );
  const flight = holdNext(director, type, "heartbeat");
  join(director);
  if (flight === undefined) return director.calm("heartbeat");
  if (director.oneIn(3)) {
    director.act({ kind: "stopClient", client: flight.from.id, crash: true });
    player.wait({ kind: "time", us: EXPIRY_US });
  }
  player.calm();
  if (director.oneIn(3)) atCoordinator(reboot)(director, director.anyNode());
  player.wait({ kind: "time", us: director.chance.below(EXPIRY_US) });
  director.actOn("releaseMessage", flight);
  director.calm("heartbeat");
}

/** A rebalance gets some way, and then its coordinator fails. */
function failoverRound(director: Director): void {
  endFaults(director, 1);
  (membersOf(director.world).length > 1 ? leave : join)(director, director.anyNode());
  for (let left = director.chance.between(1, 3); left > 0; left--)
    director.until([director.pick([HEARTBEAT, "groupAppended", "groupCommitted"])], "heartbeat");
  const fault = director.pick([plain("kill"), isolate, plain("pause"), reboot, reboot]);
  atCoordinator(fault)(director, director.anyNode());
  if (director.oneIn(2)) director.request();
  director.until(["groupCommitted"], "election");
  endFaults(director, 2);
  director.calm("heartbeat");
}

function startClients(director: Director): void {
  createTopic(director, TOPIC, PARTITIONS.length);
  createTopic(director, OFFSETS_TOPIC, 1);
  if (!director.oneIn(3)) {
    createTopic(director, OUTPUT, PARTITIONS.length);
    createTopic(director, TRANSACTIONS_TOPIC, 1);
  }
  director.calm("heartbeat");
  join(director);
  director.calm("heartbeat");
}

/** A request changes the group at once, so several can share one write to the disk, which costs more than they do. */
function flood(director: Director): void {
  const countMax = director.world.processes.length === 1 ? 40 : 12;
  for (let left = director.chance.between(8, countMax); left > 0; left--) {
    director.request();
    if (director.oneIn(8)) director.calm();
    else director.player.wait({ kind: "time", us: director.world.options.clientLatencyMaxUs });
  }
}

/** The group keeps changing while its log rejects the records. */
const fillDisk: Move = (director, at) => {
  diskFault("full")(director, at);
  orClients(members.join)(director, at);
  for (let left = director.chance.between(2, 6); left > 0; left--) {
    director.calm(director.pick(["roundTrip", "roundTrip", "heartbeat"]));
    director.request();
  }
  director.calm("heartbeat");
};

function startRawGroup(director: Director): void {
  const { chance } = director;
  for (const topic of TOPICS.slice(0, chance.between(1, 2)))
    createTopic(director, topic, chance.between(2, 5));
  createTopic(director, OFFSETS_TOPIC, 1);
  if (director.oneIn(3)) createTopic(director, TRANSACTIONS_TOPIC, 1);
  director.calm("heartbeat");
  if (director.oneIn(3)) raw.configure(director, director.anyNode());
  const first = director.pick([members.join, members.join, members.formClassicGroup]);
  for (const move of [raw.txnOffsetCommit, first, first, members.join]) {
    move(director, director.anyNode());
    director.calm();
  }
  flood(director);
}

const orClients =
  (move: Move): Move =>
  (director, at) =>
    (isRaw(director.world) ? move : director.pick([produce, join, join, leave]))(director, at);

/** One group that uses KIP-848: rebalances, patterns, static and classic members, migration and failover. */
export const GROUPS: Profile = {
  options: [
    ...COORDINATOR_OPTIONS,
    ...RAW_OPTIONS.slice(1),
    [...Array.from({ length: 7 }, () => ALONE), {}],
    [...Array.from({ length: 15 }, () => ({})), CLIENTS],
    [{}, {}, ...COMPACTION],
    [{ groupMinSessionTimeoutMs: 0 }],
    [
      { groupConsumerSessionTimeoutMs: 3_000 },
      { groupConsumerHeartbeatIntervalMs: 400 },
      {},
      { groupForcedSessionTimeoutMs: 900, groupForcedRebalanceTimeoutMs: 400 },
    ],
  ],
  setup(director) {
    boot(director);
    (isRaw(director.world) ? startRawGroup : startClients)(director);
  },
  round(director) {
    if (!isRaw(director.world))
      return director.pick([slowMemberRound, slowMemberRound, failoverRound])(director);
    rawRound(director);
    flood(director);
  },
  requests: raw.CONSUMER_REQUESTS.map(([move, weight]) => [orClients(move), weight]),
  faults: [
    ...coordinatorFaults(OFFSETS_KEY),
    [atCoordinator(fillDisk), 5],
    [shutDown(OFFSETS_KEY), 3],
    [atCoordinator(disturb("dropMessage")), 1],
    [atCoordinator(disturb("holdMessage")), 2],
    [(director) => director.sleep(director.chance.below(EXPIRY_US)), 4],
  ],
  triggers: {
    elected: RAFT_TRIGGERS["elected"]!,
    generationFormed: ({ broker }) => broker?.groups[0]?.generation ?? 0,
    groupAppended: ({ broker }) => broker?.replicas.get(OFFSETS_KEY)?.logEndOffset ?? 0,
    groupCommitted: ({ broker }) => broker?.led.get(OFFSETS_KEY)?.log.highWatermark ?? 0,
  },
  // Runs with simulated clients cost too much to be continued.
  situation: (world) =>
    (isRaw(world) ? members.rosterOf(world) : [])
      .map(
        ({ metadata, current }) =>
          `${current.state} ${metadata.classic === null} ${current.assigned.size}`,
      )
      .sort()
      .join(),
  milestones: {
    "a classic member that must revoke a partition": (world) =>
      members
        .rosterOf(world)
        .some(({ metadata, current }) => metadata.classic && current.revoking.size > 0),
    "two members with a partition each": (world) =>
      membersOf(world).filter(({ assigned }) => assigned.length === 1).length > 1,
    "a removed member that still reads": (world) =>
      membersOf(world).flatMap(({ assigned }) => assigned).length > PARTITIONS.length,
    "two group coordinators": (world) => leadersOf(world, OFFSETS_KEY).length > 1,
    "offsets committed by two processors": (world) =>
      hasTopic(world, OUTPUT) &&
      new Set(world.history.commits.map(({ client }) => client)).size > 1,
  },
};
