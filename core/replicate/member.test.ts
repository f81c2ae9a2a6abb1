import { describe, expect, test } from "vitest";
import { nodeId } from "../base/ids.ts";
import { CODEC as codec } from "../host/replicate/codec.ts";
import { confStateOf, MemoryStorage } from "../raft/index.ts";
import type { ConfState, Ready } from "../raft/index.ts";
import { Call } from "./call.ts";
import type { ReplicationError } from "./call.ts";
import { ABSENCE_ELECTION_TIMEOUTS, Calls } from "./calls.ts";
import { EXPIRY_ELECTION_TIMEOUTS, RESULT_BYTES_KEPT } from "./maintenance.ts";
import { CLUSTER_VERSION } from "./cluster.ts";
import { COMMAND } from "./codec.ts";
import { Member } from "./member.ts";
import { isMessage } from "./packet.ts";
import type { Packet } from "./packet.ts";
import { IN_FLIGHT_BYTES, Proposals, WINDOW } from "./proposals.ts";
import { Reads } from "./reads.ts";
import { STALL_ELECTION_TIMEOUTS } from "./stalls.ts";

const ELECTION_TICKS = 5;
type Sent = { readonly from: number; readonly to: number; readonly packet: Packet };
const typeOf = ({ packet }: Sent): string =>
  isMessage(packet) ? packet.type : typeof packet === "string" ? packet : "problem";

/** Counters that n1 leads. Disks and the network are instant, and `isLost` drops packets. */
function clusterOf(
  size: number,
  snapshotEntries = 1_000,
  version = CLUSTER_VERSION,
  announced = CLUSTER_VERSION,
) {
  const founders = Array.from({ length: size }, (_, at) => `n${at + 1}`);
  const network: Sent[] = [];
  const tasks: (() => void)[] = [];
  const faults = { isLost: (_sent: Sent) => false, frozen: new Set<number>() };
  const nodes = founders.map((address, at) => {
    const id = nodeId(at + 1);
    const storage = new MemoryStorage(confStateOf(founders.map((_, each) => nodeId(each + 1))));
    const machine = {
      count: 0,
      /** A command above 0 is the size of its result. */
      apply: (size: number) =>
        size > 0 ? (machine.count++, new Uint8Array(size)) : ++machine.count,
      snapshot: () => machine.count,
      restore: (count: number) => void (machine.count = count),
    };
    const writes: Ready[] = [];
    const snapshots: { index: number; confState: ConfState }[] = [];
    const host = { holdsFlush: false, isSlow: false };
    const timing = { electionTicks: ELECTION_TICKS, random: (n: number) => at % n };
    const place = { id, start: 1, address, founders, clusterId: `of ${address}`, version };
    const member: Member = new Member(
      { ...place, machine, codec, storage, snapshotEntries, ...timing },
      {
        send: (to, packet) => network.push({ from: id, to, packet }),
        flush: () => host.holdsFlush || tasks.push(() => member.flushed()),
        save: (ready) => {
          writes.push(ready);
          if (ready.snapshot !== null) storage.applySnapshot(ready.snapshot);
          storage.append(ready.entries);
          tasks.push(() => member.saved());
        },
        saveSnapshot: (index, data, confState) => {
          snapshots.push({ index, confState });
          tasks.push(() => {
            if (typeof storage.createSnapshot(index, data, confState) !== "string")
              storage.compact(index);
            member.snapshotSaved();
          });
        },
        leaderChanged: () => {},
        snapshotFailed: (reason) => expect.fail(reason),
        shouldYield: () => host.isSlow,
      },
    );
    return {
      id,
      member,
      calls: new Calls(member, IN_FLIGHT_BYTES),
      machine,
      writes,
      snapshots,
      host,
    };
  });
  for (const { member } of nodes) for (const { id } of nodes) member.peers.connected(id, announced);
  const running = () => nodes.filter(({ id }) => !faults.frozen.has(id));
  const settle = (): void => {
    for (let isBusy = true; isBusy; isBusy = network.length + tasks.length > 0) {
      for (const task of tasks.splice(0)) task();
      for (const sent of network.splice(0)) {
        if (!faults.isLost(sent) && !faults.frozen.has(sent.to))
          nodes[sent.to - 1]!.member.receive(nodeId(sent.from), sent.packet);
      }
      for (const { member, calls } of running()) {
        member.work();
        calls.check();
      }
    }
  };
  const run = (electionTimeouts: number): void => {
    for (let left = electionTimeouts * ELECTION_TICKS; left > 0; left--) {
      for (const { id, member } of running()) {
        try {
          member.tick();
        } catch (error) {
          expect(error).toMatchObject({ code: "REMOVED" });
          faults.frozen.add(id);
        }
      }
      settle();
    }
  };
  const outcomes: unknown[] = [];
  const call = (): Call =>
    new Call(
      "command",
      (result) => outcomes.push(result),
      ({ code }: ReplicationError) => outcomes.push(code),
    );
  nodes[0]!.member.node.campaign();
  run(1);
  type Node = (typeof nodes)[number];
  return { nodes: nodes as [Node, Node, Node], faults, settle, run, call, outcomes };
}

const ABORT = { code: "ABORTED", message: "Aborted." } as const;

test("a retry that is committed twice is applied once", () => {
  const { nodes, faults, run, call, outcomes } = clusterOf(3);
  faults.isLost = (sent) => sent.to === 2 && typeOf(sent) === "MsgApp";
  nodes[1].calls.propose(0, call());
  run(3);
  expect(nodes[0].member.node.commit).toBeGreaterThan(2);
  faults.isLost = () => false;
  run(1);
  expect(outcomes).toEqual([1]);
  expect(nodes.map(({ machine }) => machine.count)).toEqual([1, 1, 1]);
});

test("a command that arrives in a snapshot still has its result", () => {
  const { nodes, faults, settle, run, call, outcomes } = clusterOf(3, 1);
  faults.isLost = ({ to }) => to === 2;
  nodes[1].calls.propose(0, call());
  settle();
  nodes[0].calls.propose(0, call());
  settle();
  faults.isLost = () => false;
  run(1);
  expect(nodes[1].writes.some(({ snapshot }) => snapshot !== null)).toBe(true);
  expect(outcomes).toEqual([2, 1]);
});

test("a lost command keeps its place, and an aborted one holds up no other", () => {
  const { nodes, faults, settle, run, call, outcomes } = clusterOf(3);
  const [first, second] = [call(), call()];
  faults.isLost = (sent) => typeOf(sent) === "MsgProp";
  for (const each of [first, second]) nodes[1].calls.propose(0, each);
  settle();
  second.fail(ABORT);
  faults.isLost = () => false;
  nodes[1].calls.propose(0, call());
  settle();
  expect(outcomes).toEqual(["ABORTED"]);
  run(2);
  expect(outcomes).toEqual(["ABORTED", 1, 2]);
});

test("a session keeps at most a window of results, however many commands its member cannot see", () => {
  const { nodes, faults, settle, run, call, outcomes } = clusterOf(3, 100_000);
  const resultCount = () => nodes[0].member.state.sessions.get(nodes[1].id)!.results.length;
  faults.isLost = (sent) => sent.to === 2 && typeOf(sent) === "MsgApp";
  for (let left = 3 * WINDOW; left > 0; left--) nodes[1].calls.propose(0, call());
  settle();
  expect(resultCount()).toBe(WINDOW);
  faults.isLost = () => false;
  run(1);
  nodes[1].calls.propose(0, call());
  settle();
  expect([outcomes.length, resultCount()]).toEqual([3 * WINDOW + 1, 1]);
});

test("a command takes one write on each member, and a read takes none", () => {
  const { nodes, run, call, outcomes } = clusterOf(3);
  for (const { writes } of nodes) writes.length = 0;
  nodes[1].calls.propose(0, call());
  run(1);
  nodes[2].calls.read(() => 0, call());
  run(1);
  expect([outcomes.length, ...nodes.map(({ writes }) => writes.length)]).toEqual([2, 1, 1, 1]);
});

test("a follower's call does not wait for a heartbeat", () => {
  const { nodes, settle, run, call, outcomes } = clusterOf(3);
  run(2);
  nodes[1].calls.propose(0, call());
  settle();
  expect(outcomes).toEqual([1]);
});

test("a member syncs the commit of a removal before it reports it", () => {
  const { nodes, run, call, outcomes } = clusterOf(2);
  nodes[0].calls.removeMember("n2", call());
  run(1);
  expect(outcomes).toEqual([undefined]);
  const { commit } = nodes[0].member.node;
  expect(nodes[0].writes.at(-1)).toMatchObject({ mustSync: true, hardState: { commit } });
  expect(nodes[0].member.state.sessions.save().map(({ id }) => id)).toEqual([1]);
});

test("a removed member stops only once a majority of the others know of its removal", () => {
  const { nodes, faults, run, call } = clusterOf(3);
  faults.isLost = (sent) => sent.from === 2 && typeOf(sent) === "removed";
  nodes[0].calls.removeMember("n3", call());
  run(3);
  expect([nodes[2].member.removal?.code, faults.frozen.size]).toEqual(["REMOVED", 0]);
  faults.isLost = () => false;
  run(1);
  expect([...faults.frozen]).toEqual([3]);
});

test.each([
  ["the leader", [1]],
  ["both followers", [2, 3]],
])("a snapshot that blocks %s causes no election, unless it never ends", (_, blocked) => {
  const { nodes, faults, settle, run, call } = clusterOf(3, 3);
  for (const id of blocked) nodes[id - 1]!.host.holdsFlush = true;
  nodes[0].calls.propose(0, call());
  run(1);
  faults.frozen = new Set(blocked);
  const leaders = () => nodes.map(({ member }) => member.node.lead);
  run(STALL_ELECTION_TIMEOUTS - 2);
  expect(leaders()).toEqual([1, 1, 1]);
  run(6);
  settle();
  expect(leaders()).not.toEqual([1, 1, 1]);
});

test("a leader that dies during a snapshot is replaced as soon as its connections close", () => {
  const { nodes, faults, run, call } = clusterOf(3, 3);
  nodes[0].host.holdsFlush = true;
  nodes[0].calls.propose(0, call());
  run(1);
  faults.frozen.add(1);
  for (const { member } of nodes) member.disconnected(nodeId(1));
  run(3);
  expect(nodes[2].member.node.lead).toBe(2);
});

test("a member reports the end of each stall, also of one for the leader's snapshot", () => {
  const { nodes, faults, run, call } = clusterOf(3, 3);
  const notices: string[] = [];
  faults.isLost = (sent) => {
    if (sent.to === 2 && typeof sent.packet === "string")
      notices.push(`${sent.from} ${sent.packet}`);
    return sent.to === 3 && notices.length < 2;
  };
  nodes[0].calls.propose(0, call());
  run(1);
  expect(notices).toEqual(["1 stalling", "1 resumed", "3 stalling", "3 resumed"]);
});

test("a late response to an earlier start confirms no read", () => {
  const { nodes, faults, settle, call, outcomes } = clusterOf(3);
  const { member, calls } = nodes[1];
  const earlier = new Reads(member.config.start - 1, ELECTION_TICKS);
  earlier.add(call(), () => {});
  earlier.send(member.node);
  faults.isLost = (sent) => typeOf(sent) === "MsgReadIndex" && outcomes.push("sent") > 1;
  calls.read(() => "stale", call());
  settle();
  expect(outcomes).toEqual(["sent", "sent"]);
});

test.each([
  ["an earlier start", { id: 1, start: 0 }],
  ["a removed member", { id: 3, start: 1 }],
])("a late request of %s is skipped", (_, { id, start }) => {
  const { nodes, run, call } = clusterOf(3);
  nodes[0].calls.removeMember("n3", call());
  run(1);
  const late = new Proposals({ id: nodeId(id), start }, ELECTION_TICKS);
  late.add({
    kind: "command",
    payload: codec.encode(0, COMMAND, CLUSTER_VERSION),
    version: CLUSTER_VERSION,
    call: call(),
    applied: () => {},
  });
  const { node } = nodes[0].member;
  const { applied } = node;
  late.send(node, CLUSTER_VERSION);
  run(1);
  expect([node.applied - applied, nodes[0].machine.count]).toEqual([1, 0]);
});

test("a snapshot has the membership of its own index, although the leader's newer one has arrived", () => {
  const { nodes, faults, run, call } = clusterOf(4, 3);
  const [leader, late] = nodes;
  late.host.holdsFlush = true;
  leader.calls.propose(0, call());
  run(1);
  faults.isLost = ({ to }) => to === late.id;
  leader.calls.removeMember("n4", call());
  run(1);
  for (let left = 5; left > 0; left--) leader.calls.propose(0, call());
  run(1);
  faults.isLost = (sent) => {
    if (typeOf(sent) !== "MsgSnap" || !late.host.holdsFlush) return false;
    late.host.holdsFlush = false;
    late.member.flushed();
    return false;
  };
  run(1);
  expect(late.snapshots[0]).toMatchObject({ index: 3, confState: { voters: [1, 2, 3, 4] } });
  expect(late.machine.count).toBe(6);
});

test("a follower sends a large burst once, and only a window of it at a time", () => {
  const { nodes, faults, run, call, outcomes } = clusterOf(3);
  const sizes: number[] = [];
  faults.isLost = ({ packet }) => {
    if (isMessage(packet) && packet.type === "MsgProp") sizes.push(packet.entries.length);
    return false;
  };
  nodes[1].host.isSlow = true;
  for (let left = 10; left > 0; left--)
    nodes[1].calls.propose(new Uint8Array(IN_FLIGHT_BYTES / 2), call());
  run(5);
  nodes[1].host.isSlow = false;
  run(1);
  expect([sizes, outcomes.length]).toEqual([[2, ...Array(8).fill(1)], 10]);
});

test("a follower that hears nothing of a large command resends it less and less often", () => {
  const { nodes, faults, run, call } = clusterOf(3);
  let count = 0;
  faults.isLost = (sent) => typeOf(sent) === "MsgProp" && ++count > 0;
  nodes[1].calls.propose(new Uint8Array(IN_FLIGHT_BYTES - 100), call());
  run(20);
  expect(count).toBe(4);
});

test("a snapshot replaces the entries that wait to be applied", () => {
  const { nodes, faults, run, call } = clusterOf(3, 8);
  const [leader, late] = nodes;
  late.host.isSlow = true;
  leader.calls.propose(0, call());
  run(1);
  faults.isLost = ({ to }) => to === late.id;
  for (let left = 8; left > 0; left--, run(1)) leader.calls.propose(0, call());
  faults.isLost = () => false;
  run(1);
  late.host.isSlow = false;
  run(1);
  expect([late.member.node.firstIndex, late.machine.count]).toEqual([9, 9]);
});

test("a removal does not follow its cancellation, which the leader has not applied yet", () => {
  const { nodes, faults, run, call } = clusterOf(3);
  faults.frozen.add(3);
  nodes[0].calls.removeMember("n2", call());
  run(2);
  nodes[0].host.isSlow = true;
  nodes[1].calls.addMember("n2", call());
  faults.frozen.clear();
  run(2);
  nodes[0].host.isSlow = false;
  run(2);
  expect(nodes[0].member.state.roster.at("n2")).toMatchObject({ role: "voter", isLeaving: false });
});

test("large results leave the table once their member has them", () => {
  const { nodes, run, call } = clusterOf(3);
  nodes[1].calls.propose(RESULT_BYTES_KEPT, call());
  run(2);
  expect(nodes[0].member.state.sessions.get(nodes[1].id)!.results).toEqual([]);
});

test.each([
  [EXPIRY_ELECTION_TIMEOUTS - 2, expect.any(Uint8Array)],
  [EXPIRY_ELECTION_TIMEOUTS + 2, "RESULT_UNAVAILABLE"],
])(
  "a large result waits for a silent member, but not forever (%i election timeouts)",
  (silence, outcome) => {
    const { nodes, faults, settle, run, call, outcomes } = clusterOf(3, 1);
    faults.isLost = ({ to }) => to === 2;
    nodes[1].calls.propose(RESULT_BYTES_KEPT, call());
    settle();
    faults.frozen.add(2);
    run(silence);
    // The next snapshot waits until the log outweighs the last one, which may have the result.
    for (const size of [600_000, 600_000]) nodes[0].calls.propose(new Uint8Array(size), call());
    nodes[0].member.node.reportUnreachable(nodes[1].id);
    run(1);
    faults.isLost = () => false;
    faults.frozen.clear();
    run(2);
    expect(outcomes.at(-1)).toEqual(outcome);
  },
);

test("the first leader names the cluster, and its version rises only while all members support it", () => {
  const next = CLUSTER_VERSION + 1;
  const { nodes, faults, run } = clusterOf(3, 1_000, next);
  const { peers } = nodes[0].member;
  const clusters = () => nodes.map(({ member }) => member.state.cluster);
  peers.connected(nodes[1].id, next);
  run(2);
  // n2 may return with its previous release.
  faults.frozen.add(2);
  peers.connected(nodes[2].id, next);
  run(2);
  expect(clusters()).toEqual(nodes.map(() => ({ id: "of n1", version: CLUSTER_VERSION })));
  faults.frozen.clear();
  run(2);
  expect(clusters()).toEqual(nodes.map(() => ({ id: "of n1", version: next })));
});

describe("a command that needs a higher cluster version", () => {
  const DICTIONARY: unknown = Object.create(null);

  /** All members support version 4, but have announced only 3. */
  function upgrading() {
    const cluster = clusterOf(3, 1_000, 4, 3);
    const applied: unknown[] = [];
    for (const { machine } of cluster.nodes) machine.apply = () => ++machine.count;
    cluster.nodes[0].machine.apply = (command) => applied.push(command);
    const announce = (id: number): void => {
      for (const { member } of cluster.nodes) member.peers.connected(nodeId(id), 4);
    };
    return { ...cluster, applied, announce };
  }

  test("is rejected while a member runs an earlier release, and delays no later one", () => {
    const { nodes, settle, call, outcomes, applied } = upgrading();
    for (const command of [DICTIONARY, 0]) nodes[1].calls.propose(command, call());
    settle();
    expect([outcomes, applied]).toEqual([["INVALID_COMMAND", 1], [0]]);
  });

  test("keeps its place while the version is about to rise", () => {
    const { nodes, run, call, outcomes, applied, announce } = upgrading();
    [1, 2, 3].forEach(announce);
    for (const command of [0, DICTIONARY, 1]) nodes[1].calls.propose(command, call());
    run(2);
    expect(outcomes).toEqual([1, 2, 3]);
    expect(applied).toStrictEqual([0, DICTIONARY, 1]);
  });

  test("waits only briefly for a member that has stopped", () => {
    const { nodes, faults, run, settle, call, outcomes, announce } = upgrading();
    [1, 2].forEach(announce);
    faults.frozen.add(3);
    for (const { member } of nodes) member.disconnected(nodeId(3));
    nodes[1].calls.propose(DICTIONARY, call());
    run(ABSENCE_ELECTION_TIMEOUTS - 1);
    expect(outcomes).toEqual([]);
    run(1);
    nodes[1].calls.propose(DICTIONARY, call());
    settle();
    expect(outcomes).toEqual(["INVALID_COMMAND", "INVALID_COMMAND"]);
  });

  test("is accepted by a member that has not yet applied the upgrade", () => {
    const { nodes, faults, run, call, outcomes, announce } = upgrading();
    faults.isLost = (sent) => sent.to === 2 && typeOf(sent) === "MsgApp";
    [1, 2, 3].forEach(announce);
    run(2);
    faults.frozen.add(3);
    nodes[1].member.disconnected(nodeId(3));
    run(ABSENCE_ELECTION_TIMEOUTS);
    faults.frozen.clear();
    nodes[1].calls.propose(DICTIONARY, call());
    run(1);
    expect([nodes[1].member.state.version, outcomes]).toEqual([3, []]);
    faults.isLost = () => false;
    run(2);
    expect(outcomes).toEqual([1]);
  });
});
