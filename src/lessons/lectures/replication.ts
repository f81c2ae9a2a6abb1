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
    situation: "n1 leads term 1, and all five logs have its no-op.",
    given: ["raft orders-0 leader=n1 logs=(1 1 1 1 1)"],
    act: { label: "Send record a", script: inTurn(send(1, "a")) },
    note: "The leader sends AppendEntries to every follower, and the client has to wait.",
    checks: ["raft orders-0 logs=(11 1 1 1 1) inboxes=(0 1 1 1 1)", "acknowledged=0"],
  },
  {
    question: "Is record a committed once n2 has stored it?",
    situation: "The other three requests are delayed.",
    act: { label: "Deliver to n2, n1", script: inTurn(deliverTo(2, 1)) },
    note: "n3, n4 and n5 could still elect a leader that has never seen it.",
    checks: ["raft orders-0 logs=(11 11 1 1 1) commits=(1 1 1 1 1)"],
  },
  {
    question: "Is it committed once n3 has it too? Who will know?",
    situation: "n4 and n5 have still not received it.",
    act: { label: "Deliver to n3, n1", script: inTurn(deliverTo(3, 1)) },
    note: "n1 responds to the client. Followers learn the commit index from its next AppendEntries.",
    checks: ["raft orders-0 logs=(11 11 11 1 1) commits=(2 1 1 1 1)", "acknowledged=1"],
  },
  {
    script: byHand(7, FIGURE_7.slice(0, TERM_4_AT)),
    hidesRecords: true,
    question: "n6 times out. Can it win with a much shorter log?",
    situation: "A new run: n7 led terms 2 and 3, but none of its entries reached another node.",
    given: ["raft orders-0 leader=n7 term=3 logs=(111 111 111 111 111 111 11122233333)"],
    act: { label: "Let n6 campaign", script: inTurn(elect(6)) },
    note: "n6 and n7 now disagree on entry 4. Four more changes of leader produce Figure 7.",
    checks: ["raft orders-0 leader=n6 term=4 logs=(111 111 111 111 111 1114 11122233333)"],
  },
  {
    script: inTurn(FIGURE_7.slice(TERM_4_AT + elect(6).length)),
    hidesRecords: true,
    showsNextIndex: true,
    question: "Which followers accept the new leader’s entry 11?",
    situation:
      "Figure 7: n2 to n7 are (a) to (f). Entry 11 is n1’s no-op, and follows entry 10 of term 6.",
    given: [
      "raft orders-0 leader=n1 logs=(11144556668 111445566 1114 11144556666 111445566677 1114444 11122233333)",
    ],
    act: { label: "Deliver this round", script: inTurn(DELIVER) },
    note: "A follower accepts only if it has entry 10 of term 6. It then deletes what conflicts.",
    checks: [
      "raft orders-0 logs=(11144556668 111445566 1114 11144556668 11144556668 1114444 11122233333)",
    ],
  },
  {
    hidesRecords: true,
    showsNextIndex: true,
    question: "What does n1 do about the four rejections?",
    situation: "For each follower, nextIndex is the entry that the leader will send next.",
    act: { label: "Deliver this round", script: inTurn(DELIVER) },
    note: "Figure 2 lowers nextIndex by one. Here a rejection’s hint skips further (end of §5.3).",
    checks: ["raft orders-0 next=(12 10 5 12 12 6 4)"],
  },
  {
    hidesRecords: true,
    showsNextIndex: true,
    question: "n1 tries again. Which entries will be deleted?",
    situation: "Compare each follower’s log with the leader’s, from its nextIndex on.",
    act: { label: "Deliver this round", script: inTurn(DELIVER) },
    note: "A conflict deletes that entry and all that follow it. None of them was committed.",
    checks: [
      "raft orders-0 logs=(11144556668 1114455666 11144 11144556668 11144556668 111445 1114)",
    ],
  },
  {
    hidesRecords: true,
    question: "Does n1 need a special step to finish the repair?",
    situation: "Four followers still lack entries.",
    act: { label: "Deliver until quiet", script: inTurn(UNTIL_QUIET) },
    note: "AppendEntries alone made all seven logs equal. The leader’s own log never changed.",
    checks: [`raft orders-0 settled=yes logs=(${Array(7).fill("11144556668").join(" ")})`],
  },
];
