import {
  byHand,
  DELIVER,
  deliverTo,
  elect,
  figure7Steps,
  inTurn,
  send,
  timeOut,
  UNTIL_QUIET,
} from "./scripts.ts";
import type { Chapter } from "./chapter.ts";

const FIGURE_7 = figure7Steps("400ms");
const TERM_4_AT = FIGURE_7.indexOf(timeOut(6));

export const replication: Chapter = [
  {
    script: byHand(5, timeOut(1), UNTIL_QUIET),
    question: "A client sends record a. Can n1 respond right away?",
    situation:
      "n1 leads term 1. §5.3: a leader responds once it has committed and applied the entry.",
    given: ["raft orders-0 leader=n1 logs=(1 1 1 1 1)"],
    act: { label: "Send record a", script: inTurn(send(1, "a")) },
    note: "n1 sends AppendEntries to every follower, and the client has to wait (§5.3).",
    checks: ["raft orders-0 logs=(11 1 1 1 1) inboxes=(0 1 1 1 1)", "acknowledged=0"],
    visible: {
      question: ["n1: leader", "not record a"],
      result: [
        "n1: record a",
        "n1: committed up to entry 1",
        "n2 n3 n4 n5: append 2 from n1",
        "Client sent a: waiting",
      ],
    },
  },
  {
    question: "Is record a committed once n2 has stored it?",
    situation: "§5.3: an entry is committed once the leader that created it has it on a majority.",
    act: { label: "Deliver to n2, n1", script: inTurn(deliverTo(2, 1)) },
    note: "The dots, each follower’s matchIndex, show n1 only one replica besides its own (§5.3).",
    checks: ["raft orders-0 logs=(11 11 1 1 1) commits=(1 1 1 1 1)"],
    visible: {
      question: ["n2: append 2 from n1"],
      result: [
        "n2: matchIndex 2",
        "n3 n4 n5: not record a",
        "n1: committed up to entry 1",
        "Client sent a: waiting",
      ],
    },
  },
  {
    question: "Is it committed once n3 has it too? Who will know?",
    situation: "n4 and n5 have still not received it.",
    act: { label: "Deliver to n3, n1", script: inTurn(deliverTo(3, 1)) },
    note: "Followers learn the commit index from n1’s next AppendEntries (§5.3).",
    checks: ["raft orders-0 logs=(11 11 11 1 1) commits=(2 1 1 1 1)", "acknowledged=1"],
    visible: {
      question: ["n3 n4 n5: not record a"],
      result: [
        "n2 n3: matchIndex 2",
        "n1: committed up to entry 2",
        "n2 n3: committed up to entry 1",
        "Client sent a: acknowledged",
      ],
    },
  },
  {
    script: byHand(7, FIGURE_7.slice(0, TERM_4_AT)),
    hidesRecords: true,
    question: "n6 times out. Can it win with a shorter log than n7’s?",
    situation:
      "§5.4.1: a voter rejects a log with an older last term, or the same term and fewer entries.",
    given: ["raft orders-0 leader=n7 term=3 logs=(111 111 111 111 111 111 11122233333)"],
    act: { label: "Let n6 campaign", script: inTurn(elect(6)) },
    note: "Only n7’s log is more up-to-date, and the other six are a majority without it (§5.4.1).",
    checks: ["raft orders-0 leader=n6 term=4 logs=(111 111 111 111 111 1114 11122233333)"],
    visible: {
      question: ["n7: entry 11 from term 3", "n6: not entry 4"],
      result: ["n1 n2 n3 n4 n5: Voted for n6", "n7: No vote: its log is newer", "n6: Won term 4"],
    },
  },
  {
    script: inTurn(FIGURE_7.slice(TERM_4_AT + elect(6).length)),
    hidesRecords: true,
    showsNextIndex: true,
    question: "Figure 7, four leaders later. Who accepts n1’s entry 11?",
    situation:
      "§5.3: a follower accepts an entry only if it has the one before it: entry 10 of term 6.",
    given: [
      "raft orders-0 leader=n1 logs=(11144556668 111445566 1114 11144556666 111445566677 1114444 11122233333)",
    ],
    act: { label: "Deliver this round", script: inTurn(DELIVER) },
    note: "A follower that accepts deletes a conflicting entry, and all that follow it (§5.3).",
    checks: [
      "raft orders-0 logs=(11144556668 111445566 1114 11144556668 11144556668 1114444 11122233333)",
    ],
    visible: {
      question: ["n1 n4 n5: entry 10 from term 6", "n2 n3 n4 n5 n6 n7: append 11 from n1"],
      result: [
        "n4 n5: entry 11 from term 8",
        "n5: lost its earlier entry 12",
        "n2 n3 n6: Rejected: it has no entry 10",
        "n7: Rejected: entry 10 has term 3",
      ],
    },
  },
  {
    hidesRecords: true,
    showsNextIndex: true,
    question: "What does n1 do about the four rejections?",
    situation:
      "§5.3: a follower’s nextIndex, the triangle, is the entry that the leader sends it next.",
    act: { label: "Deliver this round", script: inTurn(DELIVER) },
    note: "Figure 2 lowers nextIndex by one. Here a rejection’s hint skips further (end of §5.3).",
    checks: ["raft orders-0 next=(12 10 5 12 12 6 4)"],
    visible: {
      question: ["n1: 4 rejections", "n2 n3 n6 n7: nextIndex 11"],
      result: ["n2: nextIndex 10", "n3: nextIndex 5", "n6: nextIndex 6", "n7: nextIndex 4"],
    },
  },
  {
    hidesRecords: true,
    showsNextIndex: true,
    question: "n1 tries again. Which entries will be deleted?",
    situation: "Compare each follower’s log with the leader’s, from its nextIndex on.",
    act: { label: "Deliver this round", script: inTurn(DELIVER) },
    note: "None of the deleted entries was committed, so no client was promised them (§5.3).",
    checks: [
      "raft orders-0 logs=(11144556668 1114455666 11144 11144556668 11144556668 111445 1114)",
    ],
    visible: {
      question: ["n6: append 6 from n1", "n7: append 4 from n1"],
      result: [
        "n6: Truncated from entry 6",
        "n7: Truncated from entry 4",
        "n7: lost its earlier entry 11",
      ],
    },
  },
  {
    hidesRecords: true,
    question: "Does n1 need a special step to finish the repair?",
    situation: "Four followers still lack entries.",
    act: { label: "Deliver until quiet", script: inTurn(UNTIL_QUIET) },
    note: "AppendEntries alone made all seven logs equal. The leader’s log never changed (§5.3).",
    checks: [`raft orders-0 settled=yes logs=(${Array(7).fill("11144556668").join(" ")})`],
    visible: {
      question: ["n2 n3 n6 n7: not entry 11 from term 8"],
      result: ["n1 n2 n3 n4 n5 n6 n7: entry 11 from term 8; committed up to entry 11"],
    },
  },
];
