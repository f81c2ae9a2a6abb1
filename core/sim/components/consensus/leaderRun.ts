/** A Ready loop takes part in elections and then leads scripted followers. */
import { NO_BYTES } from "../../../base/bytes.ts";
import { index, nodeId, term } from "../../../base/ids.ts";
import { snapshotSendTimeoutUs } from "../../../broker/timeouts.ts";
import { confStateOf } from "../../../raft/index.ts";
import type { MessageType } from "../../../raft/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance, Weights } from "../../chance.ts";
import { assertMatches } from "../componentRun.ts";
import { CONFIG, ScratchMember, ScratchNode, STATE } from "./scratchNode.ts";

const ELECTION_COUNT = 6;
const STEP_COUNT = 40;
const MEMBERS = { ...confStateOf(CONFIG.peers), learners: [nodeId(4)] };
/** The timeout allows for a transfer at 10 bytes per microsecond. */
const SEND_TIMEOUT_US = snapshotSendTimeoutUs(CONFIG) + STATE.length / 10;
const NO_CHANGE = {
  id: 0,
  type: "ConfChangeUpdateNode",
  nodeId: CONFIG.id,
  context: NO_BYTES,
} as const;

export function playLeader(chance: Chance): void {
  const node = new ScratchNode(new Map());
  const member = new ScratchMember(node, 0, chance);
  node.members.set(0, member);
  const metadata = { index: index(5), term: term(1), confState: MEMBERS };
  member.receive("MsgSnap", 2, { term: term(1), snapshot: { metadata, data: STATE } });
  node.settle();
  for (let left = ELECTION_COUNT; left > 0; left--) {
    follow(node, member, chance);
    elect(node, member, chance);
  }
  Object.assign(member.controls, { preVote: false, checkQuorum: false });
  member.canVote = true;
  member.loop.timeOut();
  node.settle();
  member.receive("MsgVoteResp", 2);
  node.settle();
  lead(node, member, chance);
}

/** A member follows a new leader even if it cannot vote, unless a stage is held. */
function follow(node: ScratchNode, member: ScratchMember, chance: Chance): void {
  const { loop } = member;
  const isHeld = chance.below(2) === 0;
  member.canVote = chance.below(2) === 0;
  loop.hold("persist", isHeld);
  member.receive("MsgHeartbeat", 2, { term: term(loop.raft.term + 1) });
  loop.run();
  node.clock.nowUs += CONFIG.tickUs;
  assertMatches("the time in a held stage", loop.heldUs, isHeld ? CONFIG.tickUs : 0);
  loop.hold("persist", false);
  loop.run();
  for (const id of [0, 1, 2]) loop.writeStarted(id, node.wal.lastSequence - 1 + id, 0);
  assertMatches("the write that a Ready reports", loop.openReady?.write?.operation, 1);
  node.settle();
  assertMatches(
    "the response to a heartbeat",
    member.sent.splice(0).at(-1)?.type,
    "MsgHeartbeatResp",
  );
}

/** Only a voter reacts to a timeout or a candidate, and it uses the settings of that moment. */
function elect(node: ScratchNode, member: ScratchMember, chance: Chance): void {
  const { loop } = member;
  const [preVote, checkQuorum] = [chance.below(2) === 0, chance.below(2) === 0];
  Object.assign(member.controls, { preVote, checkQuorum });
  const candidacy = { term: term(loop.raft.term + 1), logTerm: loop.raft.term };
  const campaign = preVote ? "MsgPreVote" : "MsgVote";
  const wait = (): void => {
    for (let left = CONFIG.electionTicks; left > 0; left--) loop.tick();
  };
  const [input, act, due] = pick<[string, () => void, MessageType | false]>(chance, [
    ["a forced timeout", () => loop.timeOut(), campaign],
    ["an election timeout", wait, campaign],
    ["a transfer", () => member.receive("MsgTimeoutNow", 2), "MsgVote"],
    [
      "a vote request",
      () => member.receive("MsgVote", 3, candidacy),
      !checkQuorum && "MsgVoteResp",
    ],
    [
      "a pre-vote request",
      () => member.receive("MsgPreVote", 3, candidacy),
      !checkQuorum && "MsgPreVoteResp",
    ],
  ]);
  act();
  node.settle();
  const sent = member.sent.splice(0)[0]?.type ?? "nothing";
  assertMatches(`the message after ${input}`, sent, (member.canVote && due) || "nothing");
  const isAccepted =
    chance.below(2) === 0 ? loop.propose(STATE) : loop.proposeConfChange(NO_CHANGE);
  assertMatches("the acceptance of a proposal", isAccepted, loop.raft.lead > 0);
  node.settle();
}

function lead(node: ScratchNode, member: ScratchMember, chance: Chance): void {
  const { loop } = member;
  const { raft } = loop;
  const sentAtUs = new Map<number, number>();

  const respond = (): void => {
    const { id, next, state, pendingSnapshot } = pick(chance, raft.status().progress.slice(1));
    const reject = state === "probe" && chance.below(4) > 0;
    const at = reject ? next - 1 : pendingSnapshot || raft.lastIndex;
    member.receive("MsgAppResp", id, { index: index(at), reject });
  };
  // A follower that waits for a snapshot gets nothing else, until it has the snapshot or the send has timed out.
  const tick = (): void => {
    const waiting = raft.status().progress.filter(({ state }) => state === "snapshot");
    const deadlineUs = (id: number): number => sentAtUs.get(id)! + SEND_TIMEOUT_US;
    if (waiting.length > 0 && chance.below(2) === 0)
      node.clock.nowUs = Math.max(node.clock.nowUs + 1, deadlineUs(waiting[0]!.id));
    loop.tick();
    for (const { id, match, pendingSnapshot } of waiting) {
      const isOver = match >= pendingSnapshot || node.clock.nowUs > deadlineUs(id);
      const { state, next } = raft.status().progress.find((one) => one.id === id)!;
      assertMatches("the state of a snapshot's receiver", state, isOver ? "probe" : "snapshot");
      if (isOver) assertMatches("the next index after a snapshot", next, index(match + 1));
    }
  };
  const handOver = (): void => {
    const { progress, leadTransferee: earlier } = raft.status();
    const fit = progress.slice(1).filter(({ learner, recentActive }) => !learner && recentActive);
    loop.transferLeadership();
    const { leadTransferee } = raft.status();
    if (fit.length === 0) return assertMatches("the successor", leadTransferee, earlier);
    const found = fit.find(({ id }) => id === leadTransferee)?.match;
    assertMatches("the successor's last index", found, Math.max(...fit.map(({ match }) => match)));
  };
  const compact = (): void => {
    member.receive("MsgAppResp", 3, { index: raft.lastIndex });
    node.settle();
    member.takeSnapshot();
  };
  const steps: Weights<() => unknown> = [
    [respond, 8],
    [tick, 6],
    [() => loop.propose(STATE), 3],
    [compact, pick(chance, [0, 4])],
    [handOver, 3],
  ];

  for (let left = STEP_COUNT; left > 0; left--) {
    weighted(chance, steps)();
    node.settle();
    for (const { to, snapshot } of member.sent.splice(0))
      if (snapshot !== null) sentAtUs.set(to, node.clock.nowUs);
  }
  member.controls.checkQuorum = true;
  for (let left = 2 * CONFIG.electionTicks; left > 0; left--) loop.tick();
  assertMatches("the leadership without a quorum", raft.role === "leader", false);
}
