import { weighted } from "../../base/chance.ts";
import { isLeader } from "../faults/actor.ts";
import { createTopic, diskFault } from "../faults/moves.ts";
import type { Process } from "../../machines/node/process.ts";
import type { Director, Move } from "../director.ts";
import { isHeld } from "../../machines/network/messageSelector.ts";

/** One term of the metadata group: who stands, who is left out, how far the leader gets, and how it ends. */
export function electionRound(director: Director): void {
  const previous = director.world.processes
    .filter(isLeader)
    .sort((a, b) => termOf(b) - termOf(a))[0];
  if (previous !== undefined && director.oneIn(3)) {
    replicate(director, previous);
    lead(director, previous);
    end(director, previous);
  }
  const candidate = previous === undefined ? director.anyNode() : director.otherThan(previous);
  leaveOut(director, absentees(director, candidate, previous));
  // Even an isolated leader appends the request, although it can never commit it.
  if (previous !== undefined && director.oneIn(2)) director.request(previous);
  const leader = elect(director, candidate);
  if (leader === null) return;
  lead(director, leader);
  end(director, leader);
}

const termOf = ({ broker }: Process): number => broker?.raft?.term ?? 0;

/** A minority that does not include the candidate. */
function absentees(director: Director, candidate: Process, previous?: Process): number[] {
  const { length } = director.world.processes;
  const absent = new Set<number>();
  for (let left = length > 2 ? length >> 1 : 0; left > 0; left--) {
    if (director.oneIn(5) || (length % 2 === 0 && left === 1 && director.oneIn(2))) continue;
    const isPrevious = previous !== undefined && absent.size === 0 && director.oneIn(2);
    absent.add((isPrevious ? previous : director.otherThan(candidate)).node);
  }
  return [...absent];
}

/** Brings back all other nodes, and isolates those of the absent nodes that have no fault yet. */
function leaveOut(director: Director, absent: readonly number[]): void {
  const remedies = director.remedies();
  const nodes = absent.filter((node) => !remedies.some((remedy) => remedy.node === node));
  for (const { node, action } of remedies) {
    if (node === null || !absent.includes(node)) director.act(action);
  }
  if (nodes.length > 0) director.act({ kind: "cut", nodes });
}

/** Returns the winner, which may be another node, or null. */
function elect(director: Director, candidate: Process): Process | null {
  const { node } = candidate;
  // A deposed leader cannot stand until a response to its heartbeat has told it of the new term.
  if (isLeader(candidate)) director.until(["newTerm"], "heartbeat", [node]);
  else if (candidate.broker?.appliedIndex === 0) director.calm();
  // A candidate whose term is behind loses its first election.
  for (let attempt = 0; attempt < 2; attempt++) {
    director.act({ kind: "timeOut", node });
    if (director.oneIn(6)) {
      if (director.oneIn(2)) director.until([director.pick(["newTerm", "voted", "MsgVoteResp"])]);
      director.act({ kind: "timeOut", node: director.otherThan(candidate).node });
    }
    if (director.oneIn(8)) {
      const voter = director.until([director.pick(["voted", "MsgVoteResp"])]);
      if (voter !== null) director.fault(voter);
    }
    const winner = director.until(["elected"]);
    if (winner !== null) return winner;
  }
  // With CheckQuorum, voters ignore all candidates until they have missed the old leader.
  const isLeased = director.world.options.checkQuorum ?? true;
  return isLeased || director.oneIn(4) ? director.until(["elected"], "election") : null;
}

/** Returns at the moment at which the term is to end. */
function lead(director: Director, leader: Process): void {
  const followers = director.world.processes
    .map(({ node }) => node)
    .filter((n) => n !== leader.node);
  for (;;) {
    if (director.oneIn(8)) director.fault(director.otherThan(leader));
    const reach = weighted(director.chance, [
      ["nothing", 3],
      ["stored", 1],
      ["committed", 2],
      ["anything", 1],
      ["everything", 3],
    ] as const);
    if (reach === "stored") director.until(["stored"], "roundTrip", followers);
    if (reach === "committed") director.until(["committed"], "roundTrip", [leader.node]);
    if (reach === "anything") director.untilAnything();
    if (reach !== "everything") return;
    director.calm();
    if (director.oneIn(3)) return;
    replicate(director, leader);
  }
}

/** Returns when the leader has appended a request, or the entries that follow from it. */
function replicate(director: Director, leader: Process): void {
  director.request(leader);
  for (let left = director.pick([1, 2, 2]); left > 0; left--) {
    director.until(["appended"], "roundTrip", [leader.node]);
  }
  if (director.oneIn(3)) echo(director);
}

/** Repeats an append so that its copy arrives after the next append, but before the commit index does. */
function echo(director: Director): void {
  const { world } = director;
  const append = world
    .flights()
    .find(({ payload }) => payload.kind === "raft" && payload.message.entries.length > 0);
  if (append === undefined || !director.actOn("duplicateMessage", append)) return;
  const copy = world.flights().at(-1)!;
  director.actOn("holdMessage", copy);
  director.until(["appended"], "roundTrip", [copy.to.id]);
  if (isHeld(copy)) director.actOn("releaseMessage", copy);
}

function end(director: Director, leader: Process): void {
  const { node } = leader;
  if (director.oneIn(25)) return transfer(director, leader);
  const ending = weighted(director.chance, [
    ["isolation", 5],
    ["crash", 1],
    ["fault", 3],
    ["none", 1],
  ] as const);
  if (ending === "crash") director.act({ kind: "kill", node });
  if (ending === "fault") director.fault(leader);
  if (ending === "isolation") director.act({ kind: "cut", nodes: [node] });
  // A message is lost halfway, so an immediate end of the partition would save it.
  if (ending === "isolation" || director.oneIn(2)) director.calm();
}

/** A leader with a full disk hands over. Returns whether it has started to. */
export function startTransfer(director: Director, leader: Process): boolean {
  if (!isLeader(leader)) return false;
  diskFault("full")(director, leader);
  createTopic(1)(director, leader);
  return director.until(["transferring"], "heartbeat", [leader.node]) !== null;
}

/** The successor may be cut off, and the leader's disk may recover meanwhile. */
export const transfer: Move = (director, leader) => {
  const { node } = leader;
  if (!startTransfer(director, leader)) return;
  const successor = leader.broker?.raft?.status().leadTransferee ?? 0;
  const fails = director.oneIn(2);
  if (fails) director.act({ kind: "cut", nodes: [successor] });
  else if (director.oneIn(2)) director.fault();
  if (!director.oneIn(3)) director.act({ kind: "diskFault", node, fault: "full", on: false });
  director.request(leader);
  const { electionTicks, tickUs } = director.world.options;
  if (fails) director.sleep((electionTicks + 2) * tickUs);
  else director.calm();
};
