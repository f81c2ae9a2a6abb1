import type { Chapter } from "./chapter.ts";
import {
  DELIVER,
  deliverTo,
  DROP,
  elect,
  inTurn,
  timeOut,
  UNTIL_QUIET,
  withVoters,
} from "./scripts.ts";

/** A leader takes each step of a change on a tick of its clock. */
const rounds = (count: number): string[] => Array<string>(count).fill(`${DELIVER}\nrun 100ms`);
const addLearners = (voters: string): string =>
  inTurn(`setVoters orders-0 ${voters}\nrun 300ms`, rounds(4));
const CATCH_UP = inTurn(rounds(6), "run 300ms");

export const membership: Chapter = [
  {
    script: withVoters(3, 5, timeOut(1), UNTIL_QUIET),
    question: "n4 and n5 replace n1 and n2. Can they vote right away?",
    situation: "The voters are n1, n2 and n3. The two new nodes have no log yet.",
    given: ["raft orders-0 voters=(n1 n2 n3) logs=(1 1 1 - -)"],
    act: { label: "Start the change", script: addLearners("n3 n4 n5") },
    note: "Both first catch up without a vote, so that their empty logs cannot delay a commit.",
    checks: ["raft orders-0 voters=(n1 n2 n3) learners=(n4 n5) logs=(111 111 111 - -)"],
  },
  {
    script: CATCH_UP,
    question: "Does entry 4, “old + new”, commit if only n2 gets it?",
    situation: "Unlike in the paper, a configuration takes effect when applied, not when appended.",
    given: ["raft orders-0 logs=(1111 111 111 111 111) voters=(n1 n2 n3)"],
    act: { label: "Deliver to n2, n1", script: inTurn(deliverTo(2, 1)) },
    note: "Yes: as in etcd, but not in Figure 11, the old majority decides. n1 then appends “new”.",
    checks: ["raft orders-0 logs=(11111 1111 111 111 111) commits=(4 3 3 3 3)"],
  },
  {
    question: "Does entry 5 commit if n2 and n4 get it?",
    situation:
      "n1 is in the joint configuration: the old voters are n1 to n3, and the new ones n3 to n5.",
    act: { label: "Deliver to n2, n4, n1", script: inTurn(deliverTo(2, 4, 1)) },
    note: "A joint configuration needs a majority of the old voters and a majority of the new voters.",
    checks: ["raft orders-0 logs=(11111 11111 111 11111 111) commits=(4 4 3 4 3)"],
  },
  {
    question: "Does it commit if n5 gets it too, but not n3?",
    situation: "n3 is the only voter in both configurations.",
    act: { label: "Deliver to n5, n1", script: inTurn(deliverTo(5, 1)) },
    note: "Yes: n1 and n2 are a majority of the old voters, and n4 and n5 of the new ones.",
    checks: ["raft orders-0 commits=(5 4 3 4 4) voters=(n3 n4 n5)"],
  },
  {
    question: "n1 leads, but is no longer a voter. What does it do?",
    situation: "It has committed a configuration that leaves n1 and n2 without a vote.",
    given: ["raft orders-0 leader=n1 learners=(n1 n2)"],
    act: { label: "Deliver until quiet", script: inTurn(UNTIL_QUIET, "run 1s") },
    note: "In the paper, n1 just steps down. Here it hands over, and n3 removes n1 and n2.",
    checks: ["raft orders-0 leaders=n3 running=3 voters=(n3 n4 n5) settled=yes"],
  },
  {
    script: withVoters(
      3,
      5,
      [timeOut(3), UNTIL_QUIET, addLearners("n1 n2 n3 n4 n5"), CATCH_UP],
      [DELIVER, ...deliverTo(3, 4, 5), DROP, "cut n1 n2"],
    ),
    question: "n1 and n2 are cut off. Can n1 win with two votes?",
    situation:
      "A new run, for Figure 10: three voters grow to five. n1 and n2 have not applied entry 4.",
    given: ["raft orders-0 logs=(1111 1111 11111 11111 11111) commits=(3 3 4 4 4)", "n1 side=2"],
    act: { label: "Let n1 campaign", script: inTurn(elect(1)) },
    note: "n1 still counts only the three old voters. This is the first of Figure 10’s two leaders.",
    checks: ["raft orders-0 leader=n1 term=2 voters=(n1 n2 n3)"],
  },
  {
    script: inTurn(DROP),
    question: "Can n5 win the same term with three of five votes?",
    situation:
      "In Figure 10, n3, n4 and n5 switch straight to five voters, and elect a second leader.",
    act: { label: "Let n5 campaign", script: inTurn(elect(5)) },
    note: "Its joint configuration also needs two old voters, and both n1 and n2 have voted for n1.",
    checks: ["raft orders-0 leaders=n1 terms=(2 2 2 2 2) votes=(n1 n1 n5 n5 n5) mostVotes=3"],
  },
];
