import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../broker/replicas/internalTopic.ts";
import { cutLink, disturb, isolate, plain, reboot, rebootAll } from "../../faults/moves.ts";
import type { World } from "../../world.ts";
import type { Director, Move, Profile } from "../director.ts";
import {
  anyGroupProtocol,
  approachTriggers,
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
} from "./coordinatorMoves.ts";
import { endFaults } from "./isr.ts";
import { TOPIC } from "./partitionMoves.ts";
import { electLeader } from "./raft.ts";
import { RAFT_TRIGGERS } from "./triggers.ts";

const PARTITIONS = [0, 1] as const;
const MEMBERS = [2, 3, 4] as const;
const HEARTBEAT = "consumerGroupHeartbeat";
const CONSUMER_REQUESTS = [HEARTBEAT, "offsetCommit"] as const;
const PROCESSOR_REQUESTS = ["txnOffsetCommit", "endTxn"] as const;
const MESSAGES = [...CONSUMER_REQUESTS, ...PROCESSOR_REQUESTS, "offsetFetch", "writeTxnMarkers"];

const atCoordinator = atLeaderOf(OFFSETS_KEY);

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
  director.act({ kind: "startConsumer", client, topic: TOPIC, group: "billing", groupProtocol });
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
    hasTopic(world, OUTPUT) ? PROCESSOR_REQUESTS : CONSUMER_REQUESTS,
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

/** One group of consumers or processors: incremental rebalances (KIP-848), migration and failover. */
export const GROUPS: Profile = {
  options: [...COORDINATOR_OPTIONS, [{ consumerCommitIntervalUs: 100_000 }], COMPACTION],
  setup(director) {
    electLeader(director);
    createTopic(director, TOPIC, PARTITIONS.length);
    createTopic(director, OFFSETS_TOPIC, 1);
    if (director.oneIn(2)) {
      createTopic(director, OUTPUT, PARTITIONS.length);
      createTopic(director, TRANSACTIONS_TOPIC, 1);
    }
    director.calm("heartbeat");
    join(director);
    director.calm("heartbeat");
  },
  round: (director) => director.pick([slowMemberRound, slowMemberRound, failoverRound])(director),
  requests: [
    [produce, 3],
    [join, 4],
    [leave, 2],
  ],
  faults: [
    [atCoordinator(plain("kill")), 3],
    [atCoordinator(isolate), 3],
    [atCoordinator(reboot), 5],
    [atCoordinator(plain("pause")), 2],
    [atCoordinator(disturb("dropMessage")), 3],
    [atCoordinator(disturb("holdMessage")), 3],
    [rebootAll, 1],
    [cutLink, 1],
    [leave, 4],
    [(director) => director.sleep(EXPIRY_US), 4],
  ],
  triggers: {
    ...approachTriggers(MESSAGES),
    elected: RAFT_TRIGGERS["elected"]!,
    groupAppended: ({ broker }) => broker?.replicas.get(OFFSETS_KEY)?.logEndOffset ?? 0,
    groupCommitted: ({ broker }) => broker?.led.get(OFFSETS_KEY)?.log.highWatermark ?? 0,
  },
  messages: MESSAGES,
  situation: (world) =>
    [
      hasTopic(world, OUTPUT),
      leadersOf(world, OFFSETS_KEY).length,
      membersOf(world)
        .map(({ state, assigned }) => `${state} ${assigned.length}`)
        .sort(),
    ].join(),
  milestones: {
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
