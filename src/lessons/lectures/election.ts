import {
  byHand,
  DELIVER,
  deliverTo,
  dropFor,
  elect,
  heartbeat,
  inTurn,
  timeOut,
  UNTIL_QUIET,
} from "./scripts.ts";
import type { Chapter } from "./chapter.ts";

export const election: Chapter = [
  {
    script: byHand(5),
    question: "n1’s election timer expires. What does it do?",
    situation: "All five nodes are followers in term 0, and none has heard from a leader.",
    given: ["raft orders-0 terms=(0 0 0 0 0) leader=none candidates=0"],
    act: { label: "Time out n1", script: inTurn(timeOut(1)) },
    note: "A candidate increments its term, votes for itself, and sends RequestVote to all others.",
    checks: ["raft orders-0 candidate=n1 terms=(1 0 0 0 0) votes=(n1 - - - -) inboxes=(0 1 1 1 1)"],
  },
  {
    question: "Only n2 and n3 respond. Can n1 win?",
    situation: "The requests to n4 and n5 are delayed.",
    act: { label: "Deliver to n2, n3, n1", script: inTurn(deliverTo(2, 3, 1)) },
    note: "Three of five are a majority. A new leader starts its term with a no-op entry (§8).",
    checks: ["raft orders-0 leader=n1 votes=(n1 n1 n1 - -) logs=(1 - - - -)"],
  },
  {
    script: inTurn(UNTIL_QUIET, "cut n1", timeOut(2), dropFor(5), timeOut(3)),
    question: "n2 and n3 both time out. Who wins term 2?",
    situation: "n1 is isolated. n2’s request reaches n4 first, but its request to n5 was lost.",
    given: ["raft orders-0 candidates=2 inboxes=(0 1 1 2 1)", "n1 side=1"],
    act: { label: "Deliver two rounds", script: inTurn(DELIVER, DELIVER) },
    note: "A node votes once per term, first come, first served. Two of five is not a majority.",
    checks: ["raft orders-0 leader=none votes=(n1 n2 n3 n2 n3) inboxes=(0 0 0 0 0)"],
  },
  {
    question: "n3 times out first. Will n2 and n4 vote for it?",
    situation: "Election timeouts are random, so two candidates rarely retry at the same time.",
    act: { label: "Let n3 campaign", script: inTurn(elect(3)) },
    note: "A higher term makes every node a follower that is free to vote again.",
    checks: ["raft orders-0 leader=n3 term=3 votes=(n1 n3 n3 n3 n3)"],
  },
  {
    script: inTurn(UNTIL_QUIET, "heal", heartbeat(1)),
    question: "n1 is back, and sends heartbeats. Who follows it?",
    situation: "n1 has missed two elections, and still considers itself the leader.",
    given: ["raft orders-0 leaders=(n1 n3) terms=(1 3 3 3 3)", "n1 side=5"],
    act: { label: "Deliver two rounds", script: inTurn(DELIVER, DELIVER) },
    note: "A request with a stale term is rejected, and the response carries the current term (§5.1).",
    checks: ["raft orders-0 leaders=n3 terms=(3 3 3 3 3)"],
  },
];
