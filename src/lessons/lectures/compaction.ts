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
    situation: "The log of Figure 12. §7: a snapshot holds the state after the last applied entry.",
    given: ["raft orders-0 leader=n1 logs=(1112333 11123 down) commits=(5 5 down)"],
    act: { label: "Take a snapshot", script: inTurn("snapshot n1 raftGroup=orders-0") },
    note: "A snapshot replaces only committed entries. Each node compacts its log on its own (§7).",
    checks: ["raft orders-0 logs=(sssss33 11123 down)"],
    visible: {
      question: ["n1: entry 7 from term 3; committed up to entry 5"],
      result: ["n1: Snapshot: a, b", "n1: record c", "n2: not Snapshot"],
    },
  },
  {
    question: "Entry 5 is gone. Can n1 still send entry 6 to n2?",
    situation: "§5.3: AppendEntries must name the index and term of the preceding entry.",
    act: { label: "Let n1 retry", script: inTurn(heartbeat(1), UNTIL_QUIET) },
    note: "The snapshot keeps its last included index, 5, and term, 3, for this check (§7).",
    checks: ["raft orders-0 logs=(sssss33 1112333 down)"],
    visible: {
      question: ["n1: last included index 5, term 3", "n2: matchIndex 5", "not nextIndex"],
      result: ["n2: Stored entries 6 and 7"],
    },
  },
  {
    script: inTurn(restart(3, "400ms")),
    question: "n3 is back, and needs entry 3. What does n1 send?",
    situation:
      "§7: a leader uses InstallSnapshot only if it has discarded an entry that a follower needs.",
    given: ["raft orders-0 logs=(sssss33 1112333 11)"],
    act: { label: "Exchange heartbeats", script: inTurn(heartbeat(1), DELIVER, DELIVER) },
    note: "n1 no longer has entry 3, so its snapshot goes to n3 instead (§7).",
    checks: ["raft orders-0 inboxes=(0 0 1) logs=(sssss33 1112333 11)"],
    visible: {
      question: ["n1 n3: not entry 3"],
      result: ["n3: snapshot from n1"],
    },
  },
  {
    question: "What does n3 do with its own log?",
    situation:
      "Figure 13: a follower keeps its log only if it has the snapshot’s last entry, here 5.",
    act: { label: "Deliver the snapshot", script: inTurn(DELIVER) },
    note: "Without entry 5, n3 discards its log and loads the snapshot into its state machine (§7).",
    checks: ["raft orders-0 logs=(sssss33 1112333 sssss)", "orders-0 n3 holds=(a=1, b=2)"],
    visible: {
      question: ["n3: snapshot from n1", "n3: record a"],
      result: ["n3: Snapshot: a, b", "n3: not record a", "n3’s state machine: a, b"],
    },
  },
  {
    question: "Does n3 need another snapshot for records c and d?",
    situation: "Its state machine now has records a and b.",
    act: { label: "Deliver until quiet", script: inTurn(UNTIL_QUIET) },
    note: "AppendEntries continues where the snapshot ends (§7).",
    checks: ["raft orders-0 logs=(sssss33 1112333 sssss33) commits=(7 7 7)"],
    visible: {
      question: ["n3’s state machine: a, b", "n1: record c"],
      result: ["n3: Stored entries 6 and 7", "n3’s state machine: a, b, c, d"],
    },
  },
];
