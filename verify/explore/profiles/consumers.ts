import { OFFSETS_TOPIC } from "../../../core/broker/replicas/internalTopic.ts";
import { POISON_VALUE } from "../../../core/clients/consumer/tuning.ts";
import type { ConsumerTuning } from "../../../core/clients/consumer/tuning.ts";
import type { Director, Move, Profile } from "../../../core/explore/director.ts";
import { disturb, isolate, plain, reboot } from "../../../core/explore/faults/moves.ts";
import {
  anyGroupProtocol,
  anyTransactionSettings,
  atLeaderOf,
  COMPACTION,
  COORDINATOR_OPTIONS,
  createTopic,
  EXPIRY_US,
  holdNext,
  OFFSETS_KEY,
} from "../../../core/explore/profiles/coordinatorMoves.ts";
import { endFaults } from "../../../core/explore/profiles/isr.ts";
import { TOPIC } from "../../../core/explore/profiles/partitionMoves.ts";
import { boot } from "../../../core/explore/profiles/rawRequests.ts";
import type { ConsumerProbe } from "../../../core/clients/clientProbe.ts";
import type { World } from "../../../core/world/world.ts";
import { GROUP } from "./groupRequests.ts";
import { GROUPS } from "./groups.ts";

const MEMBERS = [2, 3, 4] as const;
/** Only this member commits before its work, because the invariant exempts a client that has ever done so. */
const EARLY_MEMBER = 4;
const TRANSACTIONAL = 5;
const WORK_MS = [0, 5, 40, 150] as const;

const membersOf = ({ clients }: World): readonly ConsumerProbe[] =>
  clients.filter((one) => one.kind === "consumer");

function anyTuning(director: Director, client: number): ConsumerTuning {
  return {
    workMs: director.pick(WORK_MS),
    maxPollRecords: director.pick([1, 2, 5, 20]),
    maxPollIntervalMs: director.pick([100, 300, 1_000, 2_000]),
    commit: client === EARLY_MEMBER ? "before" : director.pick<"auto" | "after">(["auto", "after"]),
    // Two members sometimes share an instance id, and fence each other.
    instanceId: director.pick([null, null, null, `i${client}`, `i${client}`, "i2"]),
    autoOffsetReset: director.oneIn(4)
      ? director.pick<"latest" | "none">(["latest", "none"])
      : "earliest",
    onPoison: director.pick<"crash" | "skip" | "deadLetter">(["crash", "skip", "deadLetter"]),
  };
}

const join: Move = (director) => {
  const client = director.pick(MEMBERS.slice(0, director.oneIn(4) ? 3 : 2))!;
  const groupProtocol = anyGroupProtocol(director);
  const settings = {
    client,
    groupProtocol,
    ...anyTuning(director, client),
    ...(groupProtocol === "classic" && director.oneIn(3) && { sessionTimeoutMs: 1_500 }),
  };
  const isolationLevel = director.oneIn(2) ? "read_committed" : "read_uncommitted";
  if (membersOf(director.world).some((one) => one.client === client))
    director.act({ kind: "restartClient", ...settings });
  else
    director.act({
      kind: "startConsumer",
      topic: TOPIC,
      group: GROUP,
      isolationLevel,
      ...settings,
    });
};

const atMember =
  (move: (director: Director, client: number) => void): Move =>
  (director) => {
    const client = director.pick(membersOf(director.world))?.client;
    if (client !== undefined) move(director, client);
  };
const leave = atMember((director, client) =>
  director.act({ kind: "stopClient", client, crash: !director.oneIn(3) }),
);
const changeWork = atMember((director, client) =>
  director.act({ kind: "setWork", client, workMs: director.pick(WORK_MS) }),
);

function anyRecord(director: Director) {
  const value = director.oneIn(25) ? POISON_VALUE : `v${director.player.steps.length}`;
  return {
    topic: TOPIC,
    partition: director.chance.below(2),
    key: director.pick(["a", "b", "c"]),
    value,
  };
}

function produce(director: Director): void {
  for (let left = director.chance.between(1, 8); left > 0; left--)
    director.act({ kind: "produce", ...anyRecord(director), acks: -1, node: null });
}

/** Markers and aborted records leave gaps. */
function transact(director: Director): void {
  const client = TRANSACTIONAL;
  if (!director.world.clients.some((one) => one.client === client)) {
    const settings = { client, transactionalId: "shop", ...anyTransactionSettings(director) };
    director.act({ kind: "startTransactionalProducer", ...settings });
  }
  director.act({ kind: "beginTransaction", client });
  director.act({ kind: "produceInTransaction", client, ...anyRecord(director) });
  director.act({ kind: director.oneIn(2) ? "commitTransaction" : "abortTransaction", client });
}

/** Something happens to the group while a member works on a poll, or while its commit is on the way. */
function round(director: Director): void {
  const { world, player } = director;
  endFaults(director, 1);
  if (membersOf(world).length === 0) join(director, director.anyNode());
  produce(director);
  const commit = director.oneIn(3) ? holdNext(director, "offsetCommit", "heartbeat") : undefined;
  player.wait({ kind: "time", us: director.chance.below(EXPIRY_US / 2) });
  director.pick([join, join, leave, changeWork])(director, director.anyNode());
  player.wait({ kind: "time", us: director.chance.below(2 * EXPIRY_US) });
  if (commit !== undefined) director.actOn("releaseMessage", commit);
}

const atCoordinator = atLeaderOf(OFFSETS_KEY);

/** Simulated consumers with work per record, all their settings, and records that some cannot process. */
export const CONSUMERS: Profile = {
  options: [
    ...COORDINATOR_OPTIONS,
    [{ consumerCommitIntervalUs: 100_000 }, { consumerCommitIntervalUs: 400_000 }],
    COMPACTION,
  ],
  setup(director) {
    boot(director);
    createTopic(director, TOPIC, 2);
    createTopic(director, OFFSETS_TOPIC, 1);
    director.calm("heartbeat");
    join(director, director.anyNode());
    director.calm("heartbeat");
  },
  round,
  requests: [
    [produce, 6],
    [transact, 2],
    [join, 3],
    [changeWork, 1],
  ],
  faults: [
    [round, 8],
    [leave, 3],
    [atCoordinator(reboot), 2],
    [atCoordinator(isolate), 1],
    [plain("kill"), 1],
    [disturb("dropMessage"), 2],
    [disturb("holdMessage"), 2],
    [(director) => void director.act({ kind: "expireMember", group: GROUP, member: null }), 1],
    [(director) => director.sleep(director.chance.below(EXPIRY_US)), 3],
  ],
  triggers: GROUPS.triggers,
  // Runs with simulated clients cost too much to be continued.
  situation: () => "",
  milestones: {
    "a member past its poll deadline": (world) =>
      membersOf(world).some(({ state }) => state === "left"),
    "a member that has failed": (world) => membersOf(world).some(({ state }) => state === "failed"),
    "a dead letter": ({ history }) =>
      history.processed!.some(({ poison }) => poison === "deadLetter"),
    "a gap that a member has passed": ({ history }) =>
      history.processed!.some(({ fromOffset, firstOffset }) => fromOffset < firstOffset),
  },
};
