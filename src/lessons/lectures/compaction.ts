import {
  byHand,
  DELIVER,
  DROP,
  heartbeat,
  inTurn,
  restart,
  send,
  timeOut,
  UNTIL_QUIET,
} from "./scripts.ts";
import type { Chapter } from "./chapter.ts";

export const compaction: Chapter = [
  {
    script: byHand(
      3,
      [
        timeOut(1),
        UNTIL_QUIET,
        ...send(1, "a"),
        UNTIL_QUIET,
        "kill n3",
        ...send(1, "b"),
        UNTIL_QUIET,
      ],
      [timeOut(2), UNTIL_QUIET, timeOut(1), UNTIL_QUIET, ...send(1, "cd"), DROP],
    ),
    question: "n1 takes a snapshot. Which entries can it discard?",
    situation: "n1’s log has the terms of Figure 12. n3 has been down since entry 2.",
    given: ["raft orders-0 leader=n1 logs=(1112333 11123 down) commits=(5 5 down)"],
    act: { label: "Take a snapshot", script: inTurn("snapshot n1 raftGroup=orders-0") },
    note: "A snapshot replaces only committed entries. Each node compacts its log on its own.",
    checks: ["raft orders-0 logs=(sssss33 11123 down)"],
  },
  {
    question: "Entry 5 is gone. Can n1 still send entry 6 to n2?",
    situation: "AppendEntries must name the index and term of the preceding entry.",
    act: { label: "Let n1 retry", script: inTurn(heartbeat(1), UNTIL_QUIET) },
    note: "The snapshot keeps its last included index, 5, and term, 3, for this consistency check.",
    checks: ["raft orders-0 logs=(sssss33 1112333 down)"],
  },
  {
    script: inTurn(restart(3, "400ms")),
    question: "n3 is back, and needs entry 3. What does n1 send?",
    situation: "n3’s response to the next heartbeat makes n1 try again.",
    given: ["raft orders-0 logs=(sssss33 1112333 11)"],
    act: { label: "Exchange heartbeats", script: inTurn(heartbeat(1), DELIVER, DELIVER) },
    note: "A leader sends InstallSnapshot once it has discarded an entry that a follower needs.",
    checks: ["raft orders-0 inboxes=(0 0 1) logs=(sssss33 1112333 11)"],
  },
  {
    question: "What does n3 do with its own log?",
    situation: "The snapshot ends at entry 5 of term 3.",
    act: { label: "Deliver the snapshot", script: inTurn(DELIVER) },
    note: "Figure 13: without a matching entry 5, it discards its log and loads the snapshot.",
    checks: ["raft orders-0 logs=(sssss33 1112333 sssss)", "orders-0 n3 holds=(a=1, b=2)"],
  },
  {
    question: "Does n3 need another snapshot for records c and d?",
    situation: "Its state machine now has records a and b.",
    act: { label: "Deliver until quiet", script: inTurn(UNTIL_QUIET) },
    note: "AppendEntries continues where the snapshot ends.",
    checks: ["raft orders-0 logs=(sssss33 1112333 sssss33) commits=(7 7 7)"],
  },
];
