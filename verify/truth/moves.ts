/** A visitor's moves in a random run. No move reads the view, so a change of wording changes no run. */
import { nodeId } from "../../core/base/ids.ts";
import { READ_MODES } from "../../core/broker/consensus/metadataRead.ts";
import { OWN_CLIENT_ID } from "../../core/sim/client/requests/exchange.ts";
import type { FaultSpec } from "../../core/sim/client/requests/faultSpec.ts";
import * as moves from "../../core/sim/explore/faults/moves.ts";
import { remediesOf } from "../../core/sim/explore/faults/remedies.ts";
import type { ActionBody, Flight, Process } from "../../core/sim/index.ts";
import { actAtRandom } from "../../core/view/why/randomRuns.contract.ts";
import { scriptedActions } from "../../core/sim/story/scriptedRun.ts";
import type { Driver, Moves } from "../chaos/driver.ts";
import * as faults from "../chaos/faults.ts";

/** The partition whose Raft group the page follows in the paper's modes. */
export const GROUP = "orders-0";

type Move = Moves[number][0];

const act =
  (draw: (driver: Driver, node: number) => ActionBody): Move =>
  (driver, { node }) =>
    driver.act(draw(driver, node));

const groupLeader = (driver: Driver): Process | undefined =>
  driver.pick(
    driver.world.processes.filter(
      ({ broker }) => broker?.raftPartitions?.groups.get(GROUP)?.loop.raft.role === "leader",
    ),
  );

const oftenAtGroupLeader =
  (move: Move): Move =>
  (driver, at) =>
    move(driver, (driver.oneIn(2) ? groupLeader(driver) : undefined) ?? at);

/** Ends any one fault. */
const remedy: Move = (driver) => {
  const { action } = driver.pick([...remediesOf(driver.world)]) ?? {};
  if (action !== undefined && action.kind !== "releaseMessage") driver.act(action);
};

/** A second lost disk could lose committed entries, after which Raft promises nothing. */
const wipeOneDisk: Move = (driver, { node }) => {
  if (driver.corruptedNode !== null) return;
  driver.corruptedNode = node;
  driver.act({ kind: "wipeDisk", node });
};

const anyTopic = (driver: Driver): string => driver.anyPartition()?.topic ?? "orders";

const reassign = act((driver) => {
  const { topic = "orders", partition = 0 } = driver.anyPartition() ?? {};
  const replicas = driver.someNodes(driver.pick([2, 3]));
  return { kind: "admin", command: { kind: "reassign", topic, partition, replicas } };
});

const createTopic = act((driver) => ({
  kind: "createTopic",
  topic: `topic${++driver.topicCount}`,
  partitionCount: driver.pick([1, 3]),
  replicationFactor: driver.pick([2, 3]),
  minInsyncReplicas: driver.pick([1, 2]),
  replicationMode: driver.pick(["isr", "raft"]),
}));

const REQUEST_FAULTS: readonly FaultSpec[] = [
  { effect: "dropRequest" },
  { effect: "dropResponse" },
  { effect: "disconnect" },
  { effect: "delay", delayMs: 500 },
  { effect: "error", error: "NOT_ENOUGH_REPLICAS" },
];

const injectRequestFault = act((driver) => ({
  kind: "injectFault",
  api: "Produce",
  clientId: OWN_CLIENT_ID,
  ...driver.pick(REQUEST_FAULTS)!,
}));

const startProducer = act(() => ({
  kind: "startProducer",
  client: 2,
  topic: "orders",
  recordsPerSecond: 1,
  acks: -1,
  idempotent: true,
  keyCount: 3,
  valueBytes: 8,
}));

/** Faults and records in a cluster that keeps its nodes and its topic. */
export const FAULT_MOVES: Moves = [[actAtRandom, 1]];

export const OPERATOR_MOVES: Moves = [
  [actAtRandom, 36],
  [remedy, 24],
  [reassign, 6],
  [createTopic, 3],
  [act((driver) => ({ kind: "deleteTopic", topic: anyTopic(driver) })), 1],
  [moves.add("addNode"), 2],
  [act((_, node) => ({ kind: "removeNode", node })), 1],
  [moves.electPreferredLeaders, 1],
  [act((driver, node) => ({ kind: "readMetadata", node, mode: driver.pick(READ_MODES) })), 5],
  [act(() => ({ kind: "consume", topic: "orders", partition: 0, node: null })), 2],
  [injectRequestFault, 3],
  [startProducer, 1],
  [faults.anyDiskFault, 2],
  [faults.corruptOneDisk, 1],
  [wipeOneDisk, 1],
  [moves.plain("failSync"), 1],
  [moves.plain("killProcess"), 1],
  [moves.plain("snapshot"), 1],
  [moves.setNetwork, 1],
  [moves.everywhere("powerCut"), 1],
  [moves.everywhere("powerOn"), 6],
  [faults.disturbMessages, 2],
  [faults.undo("releaseMessage"), 4],
];

const send = act((driver) => ({
  kind: "produce",
  topic: "orders",
  partition: 0,
  key: `r${++driver.recordCount}`,
  value: "1",
  acks: -1,
  node: groupLeader(driver)?.node ?? null,
}));

const timeOut = act((_, node) => ({ kind: "timeOut", node, raftGroup: GROUP }));

const read = act((driver, node) => ({
  kind: "readRecord",
  node,
  mode: driver.pick(["local", "readIndex"]),
  raftGroup: GROUP,
}));

const setVoters = act((driver) => ({
  kind: "setVoters",
  nodes: driver.world.processes.map(({ node }) => node).filter(() => !driver.oneIn(4)),
  raftGroup: GROUP,
}));

export const PAPER_MOVES: Moves = [
  [oftenAtGroupLeader(moves.plain("kill")), 4],
  [oftenAtGroupLeader(moves.isolate), 4],
  [oftenAtGroupLeader(moves.plain("pause")), 4],
  [oftenAtGroupLeader(moves.cutLink), 4],
  [timeOut, 4],
  [faults.mildDiskFault, 1],
  [moves.plain("tear"), 1],
  [remedy, 34],
  [send, 18],
  [act((driver) => ({ kind: "resend", node: groupLeader(driver)?.node ?? null })), 5],
  [oftenAtGroupLeader(read), 6],
  [setVoters, 6],
];

const deliverOne: Move = (driver) => {
  const flight = driver.pick(
    driver.world.flights().filter(({ isInInbox, lostAtUs }) => isInInbox && lostAtUs === null),
  );
  if (flight !== undefined) driver.act({ kind: "deliverMessage", message: flight.id });
};

const heartbeatOrTimeOut = act((driver, node) => {
  const leader = groupLeader(driver)?.node;
  return leader === undefined
    ? { kind: "timeOut", node, raftGroup: GROUP }
    : { kind: "heartbeat", node: leader, raftGroup: GROUP };
});

export const MANUAL_MOVES: Moves = [
  ...PAPER_MOVES,
  [act(() => ({ kind: "deliverInbox", raftGroup: GROUP })), 90],
  [act((_, node) => ({ kind: "deliverInbox", node, raftGroup: GROUP })), 20],
  [act((_, node) => ({ kind: "dropInbox", node, raftGroup: GROUP })), 10],
  [deliverOne, 20],
  [heartbeatOrTimeOut, 24],
];

const script =
  (text: string) =>
  (driver: Driver): void => {
    for (const { atUs, ...action } of scriptedActions(text, driver.world.nowUs).actions) {
      driver.world.runUntil(atUs);
      if (!driver.act(action)) throw new Error(`The run rejected ${action.kind} in "${text}".`);
    }
  };

const holdFlights =
  (count: number) =>
  (driver: Driver): void => {
    const moving = (): readonly Flight[] =>
      driver.world
        .flights()
        .filter(
          ({ arrivesAtUs, from, to }) => arrivesAtUs > driver.world.nowUs && from.kind === to.kind,
        );
    while (moving().length < count) driver.world.stepTimestamp();
    for (const flight of moving().slice(0, count)) driver.actOn("holdMessage", flight);
  };

const TRANSACTION = [
  "startTransactionalProducer c2 t timeoutMs=5000",
  "run 3s",
  "beginTransaction c2",
  "produceInTransaction c2 orders 0 key=a value=1",
  "run 1s",
].join("\n");

/**
 * What random runs seldom do, or seldom leave alone for long enough. n1 is the leader of three nodes. `clearFaults`
 * has no effect here, but makes the headline describe the state instead of an earlier action's result.
 */
export const RARE_SITUATIONS: Readonly<Record<string, (driver: Driver) => void>> = {
  "a slow clock": script("skewClock n3 percent=80"),
  "a cut link": script("setLink n2 n3 isCut=true"),
  "a link that is cut both ways": script("setLink n2 n3 isCut=true bothWays=true"),
  "a large failover": script("createTopic many partitionCount=9\nrun 2s\nkill n3"),
  "a failover of two partitions": script("createTopic some partitionCount=6\nrun 2s\nkill n3"),
  "two nodes that leave different ISRs": script(
    "addNode\nrun 2s\naddNode\nrun 2s\ncreateTopic many partitionCount=5 minInsyncReplicas=1\nrun 2s\ncut n4 n5",
  ),
  "a lossy link": script("setLink n2 n3 lossPercent=5"),
  "a lossy network": script("setNetwork latencyMinUs=5000 latencyMaxUs=9000 lossPercent=1"),
  "a breakpoint": script("holdStage n3 advance on"),
  "a held message": holdFlights(1),
  "two held messages": holdFlights(2),
  "a power cut": script("powerCut"),
  "a lying disk": script("diskFault n1 lyingSync on\nproduce orders 0 key=a value=1 acks=1"),
  "a deleted topic": script("deleteTopic orders"),
  "a slow majority": script("kill n3\ndiskFault n2 slow on\nproduce orders 0 key=a value=1"),
  "a shrinking ISR": (driver) => {
    script(
      "admin reassign orders-0 2,3\nrun 1s\nsetLink n3 n2 lossPercent=100\nrun 1s\nproduce orders 0 key=a value=1",
    )(driver);
    const { raft } = driver.leaders[0]!.broker!;
    const { lastIndex } = raft!;
    while (raft!.lastIndex === lastIndex) driver.world.stepTimestamp();
    driver.act({ kind: "clearFaults" });
  },
  "an ISR below its minimum": script("admin alter-topic orders 3 clean\nrun 100ms\nkill n3"),
  "a lost replica": script("kill n3\nrun 5s\nskewClock n2 percent=99"),
  "a replica that catches up": script("kill n3\nrun 5s\nrestart n3\nrun 1ms\nclearFaults"),
  "a restarted leader": script("admin reassign orders-0 2,3\nrun 1s\nkill n2\nrestart n2"),
  "full disks": script("diskFault n1 full on\ndiskFault n2 full on\ncreateTopic more"),
  "a removed node": script("kill n3\nrun 4s\nremoveNode n3"),
  "a node that stays down": script("kill n3\nrun 5s\nclearFaults"),
  "a candidate in a later term": script("setPreVote off\ntimeOut n2\nclearFaults"),
  "a wiped disk without a majority": script("kill n2\nwipeDisk n3\nrestart n3"),
  "a fenced broker that loses a write": (driver) => {
    script("kill n3\nrun 4s\nrestart n3\nrun 50ms\ndiskFault n3 lostCache on")(driver);
    while (driver.world.writes(nodeId(3)).length === 0) driver.world.stepTimestamp();
    driver.world.runUntil(driver.world.writes(nodeId(3))[0]!.endsAtUs - 1);
    driver.act({ kind: "kill", node: 3 });
  },
  "a partition that comes back": script(
    "createTopic single partitionCount=3 replicationFactor=1 minInsyncReplicas=1\nrun 2s\nkill n3\nrun 4s\nrestart n3",
  ),
  "a slow disk": script("diskFault n3 slow on"),
  "a split network": script("cut n1\ncut n2"),
  "a Raft partition without a majority": script(
    "createTopic pair replicationFactor=2 replicationMode=raft\nrun 4s\nkill n2",
  ),
  "a power cut that ends": script("createTopic many partitionCount=3\nrun 2s\npowerCut\npowerOn"),
  "partitions that come back": script(
    "createTopic single partitionCount=6 replicationFactor=1 minInsyncReplicas=1\nrun 2s\nkill n3\nrun 4s\nrestart n3",
  ),
  "a commit that waits for a failover": script(`${TRANSACTION}\nkill n3\ncommitTransaction c2`),
  "a transaction that times out": script(`${TRANSACTION}\nstopClient c2 crash`),
  "a consumer that joins": script("startConsumer c2 orders group=g"),
  "a steady producer": (driver) => startProducer(driver, driver.anyNode()),
};
