import lines from "lines:core/raft/raft.ts#copies-are-not-enough";
import type { Lesson } from "../lesson.ts";

/** Figure 8 (a) to (c). n3 loses power during a write, and keeps entry 12 but not entry 13. */
const SCRIPT = `
  cluster seed=2 nodeCount=5 brokerSessionTimeoutUs=60s clientCreateTimeoutUs=1s
  timeOut n1
  run until=2s
  setLink n1 n3 isCut=true
  setLink n1 n4 isCut=true
  setLink n1 n5 isCut=true
  createTopic orders
  run until=2200ms
  kill n1
  kill n3
  kill n4
  kill n5
  run until=2300ms
  restart n3
  restart n4
  restart n5
  run until=2320ms
  timeOut n5
  run until=2568ms
  cut n5
  run until=2589ms
  kill n5
  kill n4
  setLink n1 n3
  setLink n1 n4
  setLink n1 n5
  run until=2689ms
  restart n1
  run until=2709ms
  timeOut n1
  run until=3609ms
  timeOut n1
  run until=3985ms
  kill n3
  heal
  run until=4045ms
  kill n1
  kill n2
  run until=4100ms`;

export const lesson: Lesson = {
  goals: [
    "Explain how an entry on a majority can still be overwritten.",
    "State the commit rule, and why a new leader appends a no-op.",
  ],
  discussion:
    "What would go wrong if n1 had committed entry 12 in term 3 by counting replicas? n1 would have applied it, and n5 would later have applied a different entry 12, which violates State Machine Safety.",
  script: SCRIPT,
  scene: {
    kind: "log",
    entry: { index: 12, term: 1 },
    to: 13,
    show: ["copies", "commit", "messages"],
  },
  steps: [
    {
      scene: {
        kind: "log",
        entry: { index: 12, term: 1 },
        to: 13,
        show: ["copies", "commit", "messages"],
        answer: ["commit"],
        restarting: ["n3", "n4", "n5"],
      },
      earlier: [
        {
          when: ["n2 saved=12"],
          sentence: "n1 is the leader",
          reason: "Its entry 12 reaches only n2.",
        },
        {
          when: ["n5 role=leader saved=12"],
          sentence: "n5 is elected",
          reason: "It appends its own entry 12.",
        },
        {
          when: ["n1 role=leader term=3", "n3 state=crashed last=12"],
          sentence: "n1 is re-elected",
          reason: "Its entry 12 reaches n3.",
        },
      ],
      situation: {
        sentence: "A majority has n1’s entry 12.",
        reason:
          "n1 appended the entry in term 1, but it reached a majority only after n1 was re-elected in term 3. Now all five nodes are down.",
      },
      question: "n3, n4 and n5 restart. What happens to n1’s entry 12?",
      answers: [
        {
          text: "It survives: a majority has it.",
          claim: "n3 termAt12=1",
          whyNot:
            "Voters compare only their last entries. They do not know how many nodes have an entry.",
        },
        {
          text: "Nothing: no leader is elected.",
          claim: "cluster leader=none",
          whyNot:
            "Three of five nodes are a majority, and n5’s log is the most up-to-date of the three.",
        },
        { text: "It is overwritten.", claim: "n3 termAt12=2" },
      ],
      act: { label: "Restart n3, n4 and n5", script: "restart n3\nrestart n4\nrestart n5" },
      speed: 1 / 2,
      meanwhile: [
        {
          when: ["n3 state=running"],
          sentence: "n3, n4 and n5 wait for their timers.",
          reason: "With n1 and n2 down, a candidate needs all three votes.",
        },
        {
          when: ["cluster leader=n5"],
          sentence: "n5 is elected in term 4.",
          reason: "Its last entry is from term 2, and n3’s is from term 1.",
          speed: 1 / 30,
        },
      ],
      until: ["events n3 logTruncated=1", "n3 saved=13"],
      result: {
        sentence: "n5 won and overwrote entry 12 on n3.",
        reason:
          "n5’s log ended in term 2, and n3’s only in term 1. No promise was broken: the entry was on a majority, but n1 had never committed it.",
      },
      why: "last:logTruncated:n3",
      checks: ["cluster leader=n5", "n1 commit=11"],
    },
    {
      scene: {
        kind: "log",
        entry: { index: 13, term: 4 },
        from: 12,
        to: 13,
        show: ["copies", "commit", "messages"],
      },
      situation: {
        sentence: "Now n5 has an entry from an earlier term.",
        reason:
          "n5 leads term 4, but its entry 12 is from term 2. It has appended the usual no-op, entry 13. A commit index covers every entry up to it.",
      },
      question: "Can n5 commit its entry 12?",
      answers: [
        {
          text: "Yes, by counting its replicas.",
          claim: "n5 commit=12",
          whyNot:
            "Copies of entry 12 are not enough: n1’s log ends in a later term, so n1 could still win and overwrite it.",
        },
        { text: "Yes, by committing the no-op.", claim: "n5 commit=13" },
        {
          text: "No: term 2 is over.",
          claim: "n5 commit<=11",
          whyNot: "Committing an entry also commits every entry before it.",
        },
      ],
      act: { label: "Continue", script: "" },
      speed: 1 / 40,
      meanwhile: [],
      until: ["n5 commit>=12"],
      result: {
        sentence: "The no-op committed entry 12 along with it.",
        reason:
          "A majority’s logs now end in term 4, so n1 and n2 can no longer win. The commit index jumped straight to 13.",
      },
      why: "entry:12",
      checks: ["n3 lastTerm=4", "n4 lastTerm=4"],
    },
  ],
  takeaway: {
    text: "Only an entry from the leader’s own term is committed just by reaching a majority.",
    note: "Older entries are committed along with such an entry. The paper’s figure uses other term and index numbers.",
    source: "Raft paper, §5.4.2 and Figure 8",
    href: "https://raft.github.io/raft.pdf",
  },
  code: {
    sentence:
      "The leader commits the index that a majority has stored only if that entry is from the current term.",
    lines,
    when: ["n5 commit>=12"],
    values: [
      {
        name: "this.tracker.committed()",
        value: "{n5 commit}",
        meaning: "The highest index on a majority.",
      },
      { name: "this.term", value: "{n5 term}", meaning: "The term that the entry must have." },
    ],
    effect:
      "Entry 13 is from term {n5 termAt13}, so it is committed. Entry 12, from term {n5 termAt12}, would not have passed.",
  },
  exercise: {
    label: "save n1’s entry",
    // Entry 14 is the no-op that commits entry 12.
    scene: {
      kind: "log",
      entry: { index: 12, term: 1 },
      to: 14,
      show: ["copies", "commit", "messages"],
    },
    script: SCRIPT,
    task: "All five nodes are down again. This time, make n1’s entry 12 survive the same restart.",
    goals: [
      {
        text: "Commit n1’s entry 12 while n5 is off",
        when: ["n5 state=crashed", "cluster topics=orders"],
      },
      {
        text: "Leave only n3, n4 and n5 running",
        when: [
          "n1 state=crashed",
          "n2 state=crashed",
          "n3 state=running",
          "n4 state=running",
          "n5 state=running",
        ],
      },
      {
        text: "The next leader copies entry 12 to n5",
        when: ["n1 state=crashed", "n2 state=crashed", "n5 termAt12=1"],
      },
    ],
    failsIf: [
      {
        when: ["n5 state=running"],
        goalsReached: 0,
        text: "Entry 12 is not committed yet, so n5 could still win and overwrite it.",
      },
      {
        when: ["n5 termAt12=1"],
        goalsReached: 1,
        text: "n5 was repaired before it could run for election. Power off n1 and n2 first.",
      },
    ],
    hint: "Power on n1, n2 and n3, and wait until the commit index passes 12. Then power off n1 and n2, and power on n4 and n5.",
    speed: 1 / 2,
    solution:
      "restart n1\nrestart n2\nrestart n3\nrun 3s\nkill n1\nkill n2\nrestart n4\nrestart n5",
    nearMisses: [
      "restart n3\nrestart n4\nrestart n5",
      "powerOn",
      "restart n1\nrestart n2\nrun 3s\nkill n1\nkill n2\nrestart n3\nrestart n4\nrestart n5",
      "restart n1\nrestart n2\nrestart n3\nrun 3s\nrestart n4\nrestart n5\nrun 2s\nkill n1\nkill n2",
    ],
    result: {
      sentence: "This time n5 could not win.",
      reason:
        "A new leader’s no-op had reached a majority, so any three voters included one whose log ended in a later term than n5’s.",
    },
  },
};
