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
);
const N5_RETURNS = inTurn(DROP, "kill n1", restart(5, "2s"), timeOut(5), DROP);
const COPY_TO_N3 = inTurn(deliverTo(3, 1, 3, 1));
const AT_PANEL_C = "raft orders-0 leader=n1 logs=(224 22 22 2 down) commits=(1 1 1 1 down)";

export const safety: Chapter = [
  {
    script: PANEL_A,
    question: "Can n5 win an election without record a?",
    situation: "Figure 8 (a): n1 copied record a to n2, and then failed. Entry 1 is its no-op.",
    given: ["raft orders-0 logs=(down 22 2 2 2)"],
    act: { label: "Let n5 campaign", script: N5_CAMPAIGNS },
    note: "Figure 8 (b): only n2, whose log is more up to date, rejected it. n5 writes entry 2.",
    checks: ["raft orders-0 leader=n5 votes=(down - n5 n5 n5) logs=(down 22 2 2 23)"],
    visible: {
      question: ["n1 n2: record a", "n3 n4 n5: not record a"],
      result: ["n2: No vote: its log is newer", "n3 n4: Voted for n5", "n5: Won term 3"],
    },
  },
  {
    script: N1_RETURNS,
    question: "n1 copies record a to n3. Is it committed then?",
    situation: "n5 failed before it could replicate its entry. n1 is back, and has won term 4.",
    given: ["raft orders-0 leader=n1 term=4 logs=(224 22 2 2 down)"],
    act: { label: "Copy it to n3", script: COPY_TO_N3 },
    note: "Figure 8 (c): a leader never commits an entry of an earlier term by counting its replicas.",
    checks: [AT_PANEL_C],
  },
  {
    script: N5_RETURNS,
    question: "Record a is on a majority. Can n5 still win?",
    situation: "n1 has failed again. n5 is back, too late to win term 4, and will try term 5.",
    given: ["raft orders-0 logs=(down 22 22 2 23)"],
    act: { label: "Let n5 campaign", script: N5_CAMPAIGNS },
    note: "n5’s log ended in term 3, and those of n2, n3 and n4 in term 2, so all three voted for it.",
    checks: ["raft orders-0 leader=n5 votes=(down n5 n5 n5 n5)"],
  },
  {
    question: "What happens to record a?",
    situation: "n5 leads term 5, and starts to replicate its log.",
    given: ["raft orders-0 leader=n5 term=5"],
    act: { label: "Deliver until quiet", script: inTurn(UNTIL_QUIET) },
    note: "Figure 8 (d): a majority was not enough. No client had been promised this record.",
    checks: ["raft orders-0 logs=(down 235 235 235 235)", "acknowledged=0"],
  },
  {
    script: [PANEL_A, N5_CAMPAIGNS, N1_RETURNS, COPY_TO_N3].join("\n"),
    question: "What if entry 3 reaches n2 and n3 first?",
    situation:
      "Back at Figure 8 (c), for the other ending: n1 leads term 4, and has not failed yet.",
    given: [AT_PANEL_C],
    act: { label: "Deliver to n2, n3, n1", script: inTurn(deliverTo(2, 3, 1)) },
    note: "Figure 8 (e): committing an entry of the leader’s own term commits all entries before it.",
    checks: ["raft orders-0 logs=(224 224 224 2 down) commits=(3 1 1 1 down)"],
  },
  {
    script: N5_RETURNS,
    question: "Can n5 win this time?",
    situation: "As before, n1 has failed, and n5 will try term 5.",
    given: ["raft orders-0 logs=(down 224 224 2 23)"],
    act: { label: "Let n5 campaign", script: N5_CAMPAIGNS },
    note: "Every majority includes a node with entry 3, so every future leader has record a (§5.4.3).",
    checks: ["raft orders-0 leader=none votes=(down - - n5 n5)"],
  },
];
