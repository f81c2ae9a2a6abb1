import type { Chapter } from "./chapter.ts";
import {
  DELIVER,
  deliverTo,
  DROP,
  heartbeat,
  inTurn,
  restart,
  timeOut,
  UNTIL_QUIET,
  withVoters,
} from "./scripts.ts";

/** A leader takes each step of a change on a tick of its clock. */
const rounds = (count: number): string[] => Array<string>(count).fill(`${DELIVER}\nrun 100ms`);
const addLearners = (voters: string): string =>
  inTurn(`setVoters orders-0 ${voters}\nrun 300ms`, rounds(4));
const CATCH_UP = inTurn(rounds(6), "run 300ms");
const THREE_VOTERS = withVoters(3, 5, timeOut(1), UNTIL_QUIET);
const REPLACE = addLearners("n3 n4 n5");
const JOINT_PROPOSED = "raft orders-0 logs=(1111 111 111 111 111) voters=(n1 n2 n3)";

/** n2 to n5 have appended and applied "old + new", and lack "new", so the paper and the library agree on their configuration. */
const FIGURE_10 = [
  THREE_VOTERS,
  addLearners("n1 n2 n3 n4 n5"),
  CATCH_UP,
  inTurn(DELIVER, DELIVER, DROP, heartbeat(1), DELIVER, DROP),
  inTurn("kill n1", restart(1, "2s"), "cut n1 n2", timeOut(1), timeOut(5)),
].join("\n");

/** Every step but the last has the same outcome whether a configuration takes effect when appended or when applied. */
export const membership: Chapter = [
  {
    script: FIGURE_10,
    question: "Can an old and a new majority vote for different nodes?",
    situation:
      "Three voters grow to five. The network split during the change, and n1 and n5 timed out.",
    given: ["raft orders-0 candidates=2 logs=(11111 1111 1111 1111 1111)", "n1 side=2"],
    act: { label: "Deliver this round", script: inTurn(DELIVER) },
    note: "Figure 10: two disjoint majorities. A direct switch could elect two leaders (§6).",
    checks: ["raft orders-0 terms=(2 2 2 2 2) votes=(n1 n1 n5 n5 n5)"],
    visible: {
      question: ["old voters n1, n2, n3", "new voters n1, n2, n3, n4, n5", "network partition"],
      result: ["votes for n1: 2 of 3", "votes for n5: 3 of 5"],
    },
  },
  {
    question: "n5 has three of five votes. Does it win?",
    situation: "§6: Raft first switches to “old + new”, where a decision needs a majority of each.",
    act: { label: "Deliver to n5", script: inTurn(deliverTo(5)) },
    note: "In a joint configuration, neither the old nor the new voters can decide alone (§6).",
    checks: ["raft orders-0 leader=none mostVotes=3"],
    visible: {
      question: ["n5: 2 votes", "n5: old + new", "n5: not entry 5"],
      result: ["votes for n5: 1 of 3", "votes for n5: 3 of 5", "n5: candidate"],
    },
  },
  {
    script: THREE_VOTERS,
    question: "n4 and n5 replace n1 and n2. Do they vote right away?",
    situation: "A new run. §6: a node catches up with the log before it counts toward a majority.",
    given: ["raft orders-0 voters=(n1 n2 n3) logs=(1 1 1 - -)"],
    act: { label: "Start the change", script: REPLACE },
    note: "As learners, they have no vote, so their empty logs cannot delay a commit (§6).",
    checks: ["raft orders-0 voters=(n1 n2 n3) learners=(n4 n5) logs=(111 111 111 - -)"],
    visible: {
      question: ["n4 n5: Not a member"],
      result: ["n4 n5: Learner", "n4 n5: not no-op", "n1: Committed entries 2 and 3"],
    },
  },
  {
    script: CATCH_UP,
    question: "Does entry 4, “old + new”, commit if n4 and n5 get it?",
    situation:
      "Both have caught up. §6: this entry needs a majority of the old and of the new voters.",
    given: [JOINT_PROPOSED],
    act: { label: "Deliver to n4, n5, n1", script: inTurn(deliverTo(4, 5, 1)) },
    note: "The new voters cannot start the change without a majority of the old ones (§6).",
    checks: ["raft orders-0 logs=(1111 111 111 1111 1111) commits=(3 3 3 3 3)"],
    visible: {
      question: ["old voters n1, n2, n3", "new voters n3, n4, n5"],
      result: [
        "n1, n2, n3; entry 4: 1 of 3",
        "n3, n4, n5; entry 4: 2 of 3",
        "n1: committed up to entry 3",
      ],
    },
  },
  {
    question: "Does it commit if n2 gets it too, but not n3?",
    situation: "n3 is the only voter in both configurations.",
    act: { label: "Deliver to n2, n1", script: inTurn(deliverTo(2, 1)) },
    note: "Both majorities have it, so it is committed, and n1 can append “new” (§6, Figure 11).",
    checks: ["raft orders-0 logs=(11111 1111 111 1111 1111) commits=(4 3 3 3 3)"],
    visible: {
      question: ["n2 n3: not old + new"],
      result: [
        "n1, n2, n3; entry 4: 2 of 3",
        "n3, n4, n5; entry 4: 2 of 3",
        "n1: Committed entry 4",
      ],
    },
  },
  {
    question: "Does entry 5, “new”, commit if n2 and n4 get it?",
    situation: "§6: this entry needs a majority of the new voters.",
    act: { label: "Deliver to n2, n4, n1", script: inTurn(deliverTo(2, 4, 1)) },
    note: "n1 still replicates the log, but does not count itself among the new voters (§6).",
    checks: ["raft orders-0 logs=(11111 11111 111 11111 1111) commits=(4 4 3 4 3)"],
    visible: {
      question: ["n1: entry 5 from term 1"],
      result: ["n3, n4, n5; entry 5: 1 of 3", "n1: committed up to entry 4"],
    },
  },
  {
    question: "Does it commit if n5 gets it too?",
    situation: "n3 has still received neither entry.",
    act: { label: "Deliver to n5, n1", script: inTurn(deliverTo(5, 1)) },
    note: "Entry 5 is committed. From now on, the new voters can decide on their own (§6).",
    checks: ["raft orders-0 commits=(5 4 3 4 4) voters=(n3 n4 n5)"],
    visible: {
      question: ["n3 n5: not entry 5 from term 1"],
      result: [
        "n1, n2, n3; entry 5: 2 of 3",
        "n3, n4, n5; entry 5: 2 of 3",
        "n1: Committed entry 5",
      ],
    },
  },
  {
    question: "n1 is no longer a voter. Does it remain the leader?",
    situation: "§6: a leader outside the new configuration leads only until “new” is committed.",
    given: ["raft orders-0 leader=n1 learners=(n1 n2)"],
    act: { label: "Deliver until quiet", script: inTurn(UNTIL_QUIET, "run 1s") },
    note: "n1 steps down (§6). Here it first asks n3 to campaign, and n3 then removes n1 and n2.",
    checks: ["raft orders-0 leaders=n3 running=3 voters=(n3 n4 n5) settled=yes"],
    visible: { question: ["n1: Learner"], result: ["n3: Won term 2", "n1 n2: Not a member"] },
  },
  {
    script: [THREE_VOTERS, REPLACE, CATCH_UP].join("\n"),
    question: "Only n2 gets entry 4. Where does our Raft differ from §6?",
    situation:
      "In §6, a configuration takes effect when appended. Here, as in etcd, only when applied.",
    given: [JOINT_PROPOSED],
    act: { label: "Deliver to n2, n1", script: inTurn(deliverTo(2, 1)) },
    note: "Unlike in §6, the old voters commit it. We follow etcd: a change never has to be undone.",
    checks: ["raft orders-0 logs=(11111 1111 111 111 111) commits=(4 3 3 3 3)"],
    visible: {
      question: ["n1: old + new"],
      result: [
        "n1, n2, n3; entry 4: 2 of 3",
        "n3, n4, n5; entry 4: 0 of 3",
        "n1: Committed entry 4",
      ],
    },
  },
];
