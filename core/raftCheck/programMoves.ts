/** The requests, faults and rounds of the profile in `program.ts`. */
import { disturb, isolate, reboot, rebootAll } from "../explore/faults/moves.ts";
import { isHeld } from "../machines/network/messageSelector.ts";
import { HEALTHY_LINK } from "../machines/network/linkFaults.ts";
import type { Flight } from "../machines/network/network.ts";
import { compareLogs, lastIndex, matchIndex, snapshotIndex } from "./nodeState.ts";
import type { ProgramNode } from "./programNode.ts";
import type { ProgramWorld } from "./programWorld.ts";
import { includesStage } from "./protocol.ts";
import type { StageName } from "./protocol.ts";
import type { Director, Move } from "../explore/director.ts";

export type Host = Director<ProgramWorld>;
export type NodeMove = Move<ProgramWorld>;

export const has = (host: Host, stage: StageName): boolean =>
  includesStage(host.world.options.stage, stage);
const othersThan = (host: Host, at: ProgramNode): number[] =>
  host.someNodes(Infinity).filter((node) => node !== at.node);
const minority = (host: Host): number => (host.world.processes.length - 1) >> 1;
const moving = (host: Host, test: (flight: Flight) => boolean): Flight[] =>
  host.world.flights().filter((flight) => !isHeld(flight) && test(flight));

/** A node that reports no role is judged by the last message that it sent to a peer. */
export function isLeader({ isRunning, state, lastSentType }: ProgramNode): boolean {
  if (state.role !== undefined) return isRunning && state.role === "leader";
  return isRunning && ["append_entries", "heartbeat", "install_snapshot"].includes(lastSentType);
}

// Requests.

export const call =
  (method: "read" | "write" | "cas"): NodeMove =>
  (host, { node }) =>
    has(host, "replication") &&
    host.act({ kind: "call", method, node, key: host.oneIn(6) ? "y" : "x" });

export const write = call("write");
export const read = call("read");

export const burst: NodeMove = (host, at) => {
  for (let left = host.chance.between(2, 4); left > 0; left--) write(host, at);
};

export const expire: NodeMove = (host, { node }) =>
  host.act({ kind: "call", method: "expire", node });

/** Waits a heartbeat longer than a round trip, because many nodes replicate only with their heartbeats. */
function untilServed(host: Host, { node }: ProgramNode): void {
  if (has(host, "replication")) host.until(["responded"], "heartbeat", [node]);
}

// Faults.

/** Ends all faults, and separates these nodes from the others. */
export function partition(host: Host, nodes: readonly number[]): void {
  host.act({ kind: "heal" });
  for (const { node, action } of host.remedies()) if (!nodes.includes(node!)) host.act(action);
  if (nodes.length > 0) host.act({ kind: "cut", nodes });
}

/** Holds the node's incoming or outgoing messages, or copies of them. */
export const holdAll: NodeMove = (host, { name }) => {
  const [end, copies] = [
    host.pick(["from", "to"]),
    host.oneIn(2) && !host.world.features.includes("no_duplicates"),
  ];
  for (const flight of moving(host, (each) => each[end].name === name)) {
    if (!copies || host.actOn("duplicateMessage", flight)) host.actOn("holdMessage", flight);
  }
};

/** Holds the next messages from `senders` to a node, after duplicating them if `twice` is true. */
function holdResponses(
  host: Host,
  { name }: ProgramNode,
  senders: readonly number[],
  count: number,
  twice = false,
): void {
  const responses = (): Flight[] =>
    moving(
      host,
      ({ from, to }) => from.kind === "node" && senders.includes(from.id) && to.name === name,
    );
  for (let left = count; left > 0 && host.until(["sent"], "heartbeat", senders) !== null; left--) {
    if (twice) for (const flight of responses()) host.actOn("duplicateMessage", flight);
    for (const flight of responses()) host.actOn("holdMessage", flight);
  }
}

function releaseAll(host: Host): void {
  for (const flight of host.world.flights().filter(isHeld)) host.actOn("releaseMessage", flight);
}

// Rounds.

/** Returns the winner, which may be another node, or null. */
export function elect(host: Host, candidate: ProgramNode): ProgramNode | null {
  const { node } = candidate;
  // A deposed leader cannot stand until it has heard of the new term.
  if (isLeader(candidate)) host.until(["newTerm"], "heartbeat", [node]);
  // A candidate whose term is behind loses its first election, and one whose log is behind loses all.
  const others = host.world.processes.filter((each) => each !== candidate && !isLeader(each));
  for (const next of [candidate, candidate, ...others]) {
    if (!host.act({ kind: "timeOut", node: next.node })) continue;
    const winner = host.until(["elected"]);
    if (winner !== null) return winner;
  }
  return host.until(["elected"], "election");
}

export function newestLeader(host: Host): ProgramNode | undefined {
  const termOf = ({ state }: ProgramNode): number => state.term ?? 0;
  return host.world.processes.filter(isLeader).sort((a, b) => termOf(b) - termOf(a))[0];
}

/** Elects a node that lacks a committed entry, if the logs allow that. In a correct Raft, they never do. */
export function usurp(host: Host): void {
  const { processes } = host.world;
  if (processes.some(({ state, isSaving }) => state.log === undefined || isSaving)) return;
  for (const candidate of processes) {
    const own = candidate.state;
    const ahead = processes.filter(({ state }) => compareLogs(state, own) > 0);
    const committers = processes.filter(
      ({ state }) => (state.commit ?? 0) > matchIndex(state, own),
    );
    if (committers.length === 0 || ahead.length > minority(host)) continue;
    partition(
      host,
      ahead.map(({ node }) => node),
    );
    return void elect(host, candidate);
  }
}

/** Leaves the leader in a minority, often with entries that it cannot commit, and elects another node. */
function depose(host: Host, leader: ProgramNode): ProgramNode | null {
  usurp(host);
  const others = othersThan(host, leader);
  partition(host, [leader.node, ...others.slice(1, minority(host))]);
  if (!host.oneIn(3)) host.request(leader);
  return elect(host, host.world.processes[others[0]! - 1]!);
}

/** Several short terms, whose leaders get some way each. */
export const succession: NodeMove = (host, first) => {
  let leader = first;
  for (let left = host.chance.between(1, 4); left > 0; left--) {
    const next = depose(host, leader);
    if (next === null) return;
    if (host.oneIn(4)) host.act({ kind: "heal" });
    if (host.oneIn(6)) host.fault();
    if (host.oneIn(2)) host.request(next);
    if (host.oneIn(4)) releaseAll(host);
    const reach = host.pick(["nothing", "nothing", "sent", "committed", "committed", "responded"]);
    if (reach !== "nothing") host.until([reach], "heartbeat");
    if (reach === "sent") holdAll(host, next);
    if (reach === "responded") {
      host.calm();
      read(host, leader);
    }
    leader = next;
  }
};

/** A leader loses entries that a minority has acknowledged, and is elected again with what it remembers of them. */
export const comeback: NodeMove = (host, leader) => {
  const others = othersThan(host, leader);
  const count = minority(host) - 1;
  const allies = others.splice(0, count);
  partition(host, [leader.node, ...allies]);
  burst(host, leader);
  if (count > 0 && host.oneIn(2)) holdResponses(host, leader, allies, 4);
  else host.calm("heartbeat");
  const interim = elect(host, host.world.processes[others.pop()! - 1]!);
  if (interim === null) return;
  partition(host, allies);
  write(host, interim);
  untilServed(host, interim);
  host.calm();
  if (elect(host, leader) !== leader) return;
  partition(host, [leader.node, ...others.slice(0, count)]);
  host.pick([write, burst])(host, leader);
  host.calm();
  // A held message is lost if its link is cut.
  if (host.world.flights().some(isHeld)) host.act({ kind: "heal" });
  releaseAll(host);
  host.until(["committed"], "heartbeat", [leader.node]);
};

/** Rival candidates, with a fault at each of the next messages. */
export function contest(host: Host): void {
  const nodes = host.someNodes(Infinity);
  const rivals = [nodes[0]!, nodes.at(-1)!];
  if (host.oneIn(2)) partition(host, nodes.slice(0, nodes.length >> 1));
  for (const node of rivals) host.act({ kind: "timeOut", node });
  const again: NodeMove = () => host.act({ kind: "timeOut", node: host.pick(rivals)! });
  const faults = [again, holdAll, disturb("duplicateMessage"), releaseAll];
  if (has(host, "persistence")) faults.push(reboot, reboot);
  for (let left = host.chance.between(1, 6); left > 0; left--) {
    const sender = host.until(["sent"]);
    if (!host.oneIn(4)) host.pick(faults)!(host, sender ?? host.anyNode());
  }
  releaseAll(host);
  host.calm();
}

/** A candidate's votes arrive late, and perhaps twice, when it has stood again or a rival has won. */
export function lateVotes(host: Host): void {
  const candidate = host.otherThan(host.oftenTheLeader());
  const { node } = candidate;
  const [rival, ...others] = othersThan(host, candidate);
  const isInMinority = others.length > 1 && host.oneIn(2);
  partition(host, isInMinority ? [node, others[0]!] : []);
  const voters = isInMinority ? others.slice(0, 1) : [rival!, ...others];
  host.act({ kind: "timeOut", node });
  holdResponses(host, candidate, voters, voters.length, isInMinority);
  if (!isInMinority) isolate(host, candidate);
  if (!isInMinority) host.act({ kind: "timeOut", node });
  host.act({ kind: "timeOut", node: rival! });
  host.calm();
  host.act({ kind: "heal" });
  releaseAll(host);
  host.calm();
}

/** A request that only a bare majority can commit, with faults along its way, and then a new leader. */
export const narrowCommit: NodeMove = (host, leader) => {
  partition(host, othersThan(host, leader).slice(0, minority(host) + Number(host.oneIn(4))));
  write(host, leader);
  const faults = [holdAll, disturb("duplicateMessage"), write, releaseAll];
  if (has(host, "persistence")) faults.push(reboot, reboot, reboot);
  for (let left = host.chance.between(1, 4); left > 0; left--) {
    const sender = host.until(["sent"], "heartbeat");
    if (sender !== null && host.oneIn(2)) host.pick(faults)!(host, sender);
  }
  host.calm();
  releaseAll(host);
  if (has(host, "persistence") && host.oneIn(3)) rebootAll(host, leader);
  const next = depose(host, leader);
  if (next !== null) read(host, next);
};

/** A client misses its response, and times out after the cluster has moved on. */
export const lostResponse: NodeMove = (host, leader) => {
  call(host.pick(["write", "cas"]))(host, leader);
  if (host.oneIn(4)) expire(host, leader);
  untilServed(host, leader);
  for (const flight of moving(host, ({ to }) => to.kind === "client"))
    host.actOn("dropMessage", flight);
  host.pick([write, burst])(host, leader);
  untilServed(host, leader);
  host.calm();
  read(host, leader);
  if (host.oneIn(2)) host.profile.round(host);
  expire(host, newestLeader(host) ?? elect(host, host.anyNode()) ?? leader);
  host.calm();
};

/** Leaves a node behind, and lets it catch up amid late messages. */
export const catchUp: NodeMove = (host, first) => {
  const behind = host.oneIn(3) ? first : host.otherThan(first);
  if (behind !== first) partition(host, [behind.node]);
  const leader = behind === first ? depose(host, first) : first;
  if (leader === null) return;
  for (let left = host.chance.between(1, 2); left > 0; left--) {
    burst(host, leader);
    untilServed(host, leader);
    host.calm();
  }
  host.act({ kind: "heal" });
  for (let left = host.chance.between(1, 3); left > 0; left--) {
    host.until(["sent"], "heartbeat", [leader.node]);
    if (host.oneIn(2)) holdAll(host, behind);
    if (host.oneIn(2)) host.request(leader);
  }
  if (host.oneIn(2)) host.until(["saving"], "heartbeat", [behind.node]);
  else host.calm();
  if (host.oneIn(3)) host.fault(behind);
  releaseAll(host);
  if (host.oneIn(3)) elect(host, behind);
};

/** Writes until the next entry makes the leader's snapshot due. */
function approachSnapshot(host: Host, leader: ProgramNode): void {
  if (!has(host, "snapshots")) return;
  const kept = lastIndex(leader.state) - snapshotIndex(leader.state);
  for (let left = host.world.options.snapshotEntries - kept - 1; left > 0; left--) {
    write(host, leader);
    untilServed(host, leader);
    host.calm();
  }
}

/**
 * A follower's acknowledgments are late, so the leader sends it what it already has, and that arrives late too.
 * The bursts get shorter, which puts the follower's own snapshots between the leader's.
 */
export const resend: NodeMove = (host, leader) => {
  const follower = host.otherThan(leader);
  partition(host, []);
  for (let count = host.pick([1, 3]); count > 0; count--) {
    approachSnapshot(host, leader);
    for (let sent = 0; sent < count; sent++) write(host, leader);
    const isNeeded = count === 1 && !host.oneIn(3);
    if (isNeeded) {
      // One more entry reaches only a bare majority, which includes this follower.
      host.until(["saving"], "heartbeat", [follower.node]);
      const others = othersThan(host, leader).filter((node) => node !== follower.node);
      for (const to of others.slice(0, minority(host)))
        host.act({ kind: "setLink", from: leader.node, to, ...HEALTHY_LINK, isCut: true });
      write(host, leader);
    }
    holdResponses(host, leader, [follower.node], count + Number(isNeeded));
    host.calm();
    host.until(["sent"], "heartbeat", [leader.node]);
    const resent = moving(host, ({ to }) => to.name === follower.name);
    releaseAll(host);
    if (isNeeded) continue;
    for (const flight of resent) host.actOn("holdMessage", flight);
    host.calm();
    if (host.oneIn(2)) write(host, leader);
    host.calm("heartbeat");
    releaseAll(host);
  }
  host.calm();
};

/** Nodes crash during a save, which may be the second one of its step. */
export const interruptedSaves: NodeMove = (host, leader) => {
  burst(host, leader);
  for (let left = host.chance.between(4, 12); left > 0; left--) {
    const saver = host.until(["saving"], "heartbeat");
    if (saver === null) return;
    if (host.oneIn(saver === leader ? 6 : 2)) reboot(host, saver);
  }
  host.calm();
};
