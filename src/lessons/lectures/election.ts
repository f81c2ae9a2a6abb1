import { byHand } from "@chronik/core/sim/paperScripts";
import { DELIVER, deliverTo, heartbeat } from "./scripts.ts";
import type { Chapter } from "./chapter.ts";

/** This chapter keeps the default latencies, which leave two close timers the time to expire. */
const inTurn = (...steps: readonly string[]): string =>
  steps.map((step) => `${step}\nrun 100ms`).join("\n");

/** The nodes' own timers expire. Manual mode returns before the first request arrives. */
const timersRun = (span: string): string =>
  `setManual orders-0 off\nrun ${span}\nsetManual orders-0 on`;

const UNTIL_QUIET = `${DELIVER} untilQuiet=true\nrun 400ms`;

export const election: Chapter = [
  {
    // With this seed, n1 times out first in term 0, and n2 and n3 draw the same timeout in term 1.
    seed: 259,
    script: byHand(5),
    question: "Nobody leads. Which node starts an election?",
    situation: "Each follower draws a random election timeout, and waits that long for a leader.",
    given: ["raft orders-0 terms=(0 0 0 0 0) leader=none candidates=0"],
    act: { label: "Let the timers run", script: inTurn(timersRun("467ms")) },
    note: "A candidate increments its term, votes for itself, and sends RequestVote to all (§5.2).",
    checks: ["raft orders-0 candidate=n1 terms=(1 0 0 0 0) votes=(n1 - - - -) inboxes=(0 1 1 1 1)"],
    visible: {
      question: ["n1 1.1 s, n2 1.3 s, n3 1.3 s, n4 1.8 s, n5 1.9 s", "no leader"],
      result: ["n1: Candidate", "1 of 5 votes in term 1", "RequestVote"],
    },
  },
  {
    question: "Only n2 and n3 respond. Can n1 win?",
    situation: "A candidate needs the votes of a majority. The requests to n4 and n5 are delayed.",
    act: { label: "Deliver to n2, n3, n1", script: inTurn(...deliverTo(2, 3, 1)) },
    note: "Three of five are a majority, so n1 does not wait for n4 and n5 (§5.2).",
    checks: ["raft orders-0 leader=n1 votes=(n1 n1 n1 - -)"],
    visible: {
      question: ["1 of 5 votes in term 1", "majority: 3"],
      result: ["n1: Leader", "n2 n3: voted for n1", "n4 n5: term 0", "3 of 5 votes in term 1"],
    },
  },
  {
    script: inTurn(UNTIL_QUIET, "cut n1"),
    question: "n2 and n3 drew the same timeout. What happens?",
    situation: "n1 is isolated, so its heartbeats no longer reset the followers’ timers.",
    given: ["raft orders-0 leader=n1 terms=(1 1 1 1 1) inboxes=(0 0 0 0 0)", "n1 side=1"],
    act: { label: "Let the timers run", script: inTurn(timersRun("1260ms")) },
    note: "Each timer expired before the other node’s request could arrive and reset it (§5.2).",
    checks: ["raft orders-0 candidates=2 votes=(n1 n2 n3 n1 n1) inboxes=(0 1 1 2 2)"],
    visible: {
      question: ["n2 1.3 s, n3 1.3 s, n4 1.8 s", "n1: isolated", "not votes"],
      result: ["n2 n3: Candidate", "n2 n3: term 2"],
    },
  },
  {
    question: "Who wins term 2?",
    situation:
      "A node votes at most once per term. n2’s request reaches n4 first, and n3’s reaches n5.",
    act: { label: "Deliver two rounds", script: inTurn(DELIVER, DELIVER) },
    note: "Two of five is not a majority, so this term ends without a leader (§5.2).",
    checks: ["raft orders-0 leader=none votes=(n1 n2 n3 n2 n3) inboxes=(0 0 0 0 0)"],
    visible: {
      question: ["1 of 5 votes in term 2", "not votes in term 1"],
      result: ["split vote", "n4: voted for n2", "n5: voted for n3", "2 of 5 votes in term 2"],
    },
  },
  {
    question: "Will the vote split again?",
    situation: "Every node has drawn a new random timeout. A higher term frees it to vote again.",
    act: { label: "Let the timers run", script: inTurn(timersRun("1675ms"), DELIVER, DELIVER) },
    note: "Random timeouts usually let one candidate win before another one starts (§5.2).",
    checks: ["raft orders-0 leader=n3 term=3 votes=(n1 n3 n3 n3 n3)"],
    visible: { question: ["n2 1.8 s, n3 1.7 s"], result: ["n3: Leader", "4 of 5 votes in term 3"] },
  },
  {
    script: inTurn(UNTIL_QUIET, "heal", heartbeat(1)),
    question: "n1 is back, and sends heartbeats. Who follows it?",
    situation: "n1 has missed two elections, and still considers itself the leader.",
    given: ["raft orders-0 leaders=(n1 n3) terms=(1 3 3 3 3)", "n1 side=5"],
    act: { label: "Deliver two rounds", script: inTurn(DELIVER, DELIVER) },
    note: "A request with a stale term is rejected, and the response carries the current term (§5.1).",
    checks: ["raft orders-0 leaders=n3 terms=(3 3 3 3 3)"],
    visible: {
      question: ["n1 n3: Leader", "heartbeat, term 1"],
      result: ["n1: Follower", "n1: term 3"],
    },
  },
];
