import {
  byHand,
  deliverTo,
  DROP,
  dropFor,
  elect,
  inTurn,
  restart,
  send,
  timeOut,
  UNTIL_QUIET,
} from "./scripts.ts";
import type { Chapter } from "./chapter.ts";

/** n1's first election fails, so that entries 2 and 3 have the terms of the paper's Figure 8. */
const PANEL_A = byHand(
  5,
  timeOut(1),
  DROP,
  timeOut(1),
  UNTIL_QUIET,
  send(1, "a"),
  deliverTo(2),
  DROP,
  "kill n1",
);
const N5_CAMPAIGNS = inTurn(elect(5));
/** A restarted node has missed a term, so its first timeout only catches up. */
const N1_RETURNS = inTurn(
  DROP,
  "kill n5",
  restart(1, "2s"),
  timeOut(1),
  DROP,
  elect(1),
  dropFor(4, 5),
  // n1 can learn that n2 has record a only from its ack of entry 3.
  deliverTo(2, 1),
);
const N5_RETURNS = inTurn(DROP, "kill n1", restart(5, "2s"), timeOut(5), DROP);
const COPY_TO_N3 = inTurn(deliverTo(3, 1, 3, 1));
const AT_PANEL_C = "raft orders-0 leader=n1 logs=(224 224 22 2 down) commits=(1 1 1 1 down)";

export const safety: Chapter = [
  {
    script: PANEL_A,
    question: "Can n5 win an election without record a?",
    situation:
      "Figure 8 (a): n1 copied record a to n2, and failed. Voters compare last term, then length.",
    given: ["raft orders-0 logs=(down 22 2 2 2)"],
    act: { label: "Let n5 campaign", script: N5_CAMPAIGNS },
    note: "Figure 8 (b): only n2 has a more up-to-date log (§5.4.1). n5 writes its own entry 2.",
    checks: ["raft orders-0 leader=n5 votes=(down - n5 n5 n5) logs=(down 22 2 2 23)"],
    visible: {
      question: ["n1 n2: record a", "n3 n4 n5: not record a"],
      result: ["n2: No vote: its log is newer", "n3 n4: Voted for n5", "n5: Won term 3"],
    },
  },
  {
    script: N1_RETURNS,
    question: "n1 leads again, and copies record a to n3. Is it committed?",
    situation: "§5.4.2: a leader commits only entries of its own term by counting their replicas.",
    given: ["raft orders-0 leader=n1 term=4 logs=(224 224 2 2 down)"],
    act: { label: "Copy it to n3", script: COPY_TO_N3 },
    note: "Figure 8 (c): n1 counts three replicas, but record a is from term 2, not 4 (§5.4.2).",
    checks: [AT_PANEL_C],
    visible: {
      question: ["n1: leader, term 4", "n2: matchIndex 3", "n3: not record a"],
      result: [
        "n2: matchIndex 3",
        "n3: matchIndex 2",
        "n1: Did not commit entry 2",
        "n1: committed up to entry 1",
      ],
    },
  },
  {
    script: N5_RETURNS,
    question: "Record a is on a majority. Can n5 still win?",
    situation: "n1 has failed again. n5 is back, too late to win term 4, and will try term 5.",
    given: ["raft orders-0 logs=(down 224 22 2 23)"],
    act: { label: "Let n5 campaign", script: N5_CAMPAIGNS },
    note: "n5’s last term, 3, is later than the 2 of n3 and n4, so both voted for it (§5.4.1).",
    checks: ["raft orders-0 leader=n5 votes=(down - n5 n5 n5)"],
    visible: {
      question: ["n1 n2 n3: record a", "n5: entry 2 from term 3"],
      result: ["n3 n4: Voted for n5", "n5: Won term 5"],
    },
  },
  {
    question: "What happens to record a?",
    situation: "n5 leads term 5, and starts to replicate its log.",
    given: ["raft orders-0 leader=n5 term=5"],
    act: { label: "Deliver until quiet", script: inTurn(UNTIL_QUIET) },
    note: "Figure 8 (d): a majority was not enough. No client was promised this record (§5.4.2).",
    checks: ["raft orders-0 logs=(down 235 235 235 235)", "acknowledged=0"],
    visible: {
      question: ["n2 n3: record a"],
      result: ["n2 n3: was a", "n2 n3: entry 2 from term 3", "Client sent a: no response"],
    },
  },
  {
    script: [PANEL_A, N5_CAMPAIGNS, N1_RETURNS, COPY_TO_N3].join("\n"),
    question: "What if entry 3 reaches n3 before n1 fails?",
    situation: "Back at Figure 8 (c), for the other ending. Entry 3 is from n1’s own term.",
    given: [AT_PANEL_C],
    act: { label: "Deliver to n3, n1", script: inTurn(deliverTo(3, 1)) },
    note: "Figure 8 (e): committing entry 3 also commits all entries before it (§5.4.2).",
    checks: ["raft orders-0 logs=(224 224 224 2 down) commits=(3 1 1 1 down)"],
    visible: {
      question: ["n3: append 3 from n1", "n1: committed up to entry 1"],
      result: ["n2 n3: matchIndex 3", "n1: Committed entries 2 and 3"],
    },
  },
  {
    script: [N5_RETURNS, inTurn(restart(1, "400ms"))].join("\n"),
    question: "Can n5 win this time?",
    situation: "n1 has failed and restarted, so no node leads. As before, n5 will try term 5.",
    given: ["raft orders-0 logs=(224 224 224 2 23)"],
    act: { label: "Let n5 campaign", script: N5_CAMPAIGNS },
    note: "Every majority includes a node with entry 3, so every future leader has record a (§5.4.3).",
    checks: ["raft orders-0 leader=none votes=(- - - n5 n5)"],
    visible: {
      question: ["n1 n2 n3: entry 3 from term 4", "n5: entry 2 from term 3"],
      result: ["n1 n2 n3: No vote: its log is newer", "n5: Lost: 2 for, 3 against"],
    },
  },
];
