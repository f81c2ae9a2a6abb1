import lines from "lines:core/raft/replication.ts#the-last-common-entry";
import type { Lesson } from "../lesson.ts";

export const lesson: Lesson = {
  goals: [
    "Apply the AppendEntries consistency check to two logs.",
    "Trace nextIndex from an election to a repaired log.",
  ],
  discussion:
    "Why is it enough to compare one entry? A follower accepts entries only after a matching one, so by induction, logs that share an index and a term are identical up to that entry.",
  script: `
    cluster seed=7 preVote=false checkQuorum=false brokerSessionTimeoutUs=60s produceTimeoutMs=300
    timeOut n3
    run until=2s
    cut n3
    createTopic orders node=n3
    run 450ms
    createTopic users node=n3
    run 450ms
    createTopic carts node=n3
    run 100ms
    timeOut n1
    run 500ms
    createTopic prices node=n1
    run 500ms
    timeOut n2
    run 500ms`,
  scene: {
    kind: "log",
    from: 7,
    to: 11,
    show: ["nextIndex", "messages"],
  },
  steps: [
    {
      earlier: [
        {
          when: ["n3 saved=10", "n1 term=1", "n2 term=1"],
          sentence: "n3 is isolated",
          reason: "It appends entries 8 to 10 alone.",
        },
        {
          when: ["n1 role=leader commit=10"],
          sentence: "n1 is elected",
          reason: "It commits different entries 8 to 10.",
        },
        {
          when: ["n2 role=leader saved=11"],
          sentence: "n2 is elected",
          reason: "Its log ends at 10, so it sets nextIndex to 11.",
        },
      ],
      situation: {
        sentence: "n2 does not know what n3’s log contains.",
        reason:
          "n2’s nextIndex, the entry to send to n3 next, is 11: just past its log at the election. With it go the previous entry’s index and term, 10 and 2.",
      },
      question: "n3 reconnects and receives this AppendEntries. What does it do?",
      answers: [
        {
          text: "It appends entry 11: it has an entry 10.",
          claim: "n3 last=11 termAt10=1",
          whyNot: "The index alone is not enough. The term has to match as well.",
        },
        { text: "It rejects the request.", claim: "n3 rejected=10" },
        {
          text: "It overwrites its entry 10.",
          claim: "n3 termAt10=2",
          whyNot: "The request carries only the index and term of entry 10, not the entry itself.",
        },
      ],
      act: { label: "Reconnect n3", script: "heal" },
      speed: 1 / 25,
      meanwhile: [
        {
          when: ["n3 role=follower"],
          sentence: "n3 sees term 3 and steps down.",
          reason: "n2 sends its AppendEntries again.",
        },
      ],
      until: ["n3 rejected!=none"],
      result: {
        sentence: "The consistency check failed.",
        reason: "n3’s entry 10 is from term 1, not term 2. The logs diverge there or earlier.",
      },
      why: "last:raftDeclined:n3",
      checks: ["n3 last=10 termAt10=1"],
    },
    {
      situation: {
        sentence: "n2 has to back up.",
        reason: "After a rejection, the leader lowers that follower’s nextIndex and tries again.",
      },
      question: "What is nextIndex when n3 finally accepts?",
      answers: [
        {
          text: "10: one step back.",
          claim: "n3 next=10",
          whyNot: "That request would check entry 9, and the logs disagree there too.",
        },
        {
          text: "1: n2 resends the whole log.",
          claim: "n3 next=1",
          whyNot: "One matching entry proves that everything before it matches too.",
        },
        { text: "8: just after the last match.", claim: "n3 next=8" },
      ],
      act: { label: "Continue", script: "" },
      speed: 1 / 40,
      meanwhile: [
        {
          when: ["n3 next=8"],
          sentence: "n2 skips back over all of term 2.",
          reason: "The rejection said that n3’s log ends in term 1.",
        },
      ],
      until: ["events n3 logTruncated=1", "n3 saved=11"],
      result: {
        sentence: "The logs matched at entry 7.",
        reason:
          "n2 skipped all of term 2 in one step. n3 replaced its three uncommitted entries, and its response will move nextIndex forward again.",
      },
      why: "last:logTruncated:n3",
      checks: ["n3 termAt7=1 termAt8=2 termAt11=3"],
    },
  ],
  takeaway: {
    text: "If two logs share an entry’s index and term, they are identical up to that entry.",
    note: "Basic Raft backs up one entry per rejection; Chronik skips whole terms. Pre-vote and CheckQuorum are off here.",
    source: "Raft paper, §5.3",
    href: "https://raft.github.io/raft.pdf",
  },
  code: {
    sentence: "n2 uses the hint in the rejection to skip entries that cannot match.",
    lines,
    values: [
      {
        name: "m.rejectHint",
        value: "{n3 last}",
        meaning: "The last index at which n3 might match.",
      },
      { name: "m.logTerm", value: "{n3 lastTerm}", meaning: "The term of n3’s entry there." },
    ],
    effect: "n2’s last entry from term {n3 lastTerm} is entry 7, so nextIndex becomes 8.",
  },
  exercise: {
    label: "fail the check",
    scene: { kind: "log", from: 11, show: ["nextIndex", "messages"] },
    script: "run 500ms",
    task: "Make n2’s log diverge, so that it rejects an AppendEntries before it is repaired.",
    goals: [
      { text: "Isolated, n2 appends an entry", when: ["n2 role=leader side=1 uncommitted>=1"] },
      { text: "n2 rejects an AppendEntries", when: ["n2 rejected!=none"] },
      { text: "n2 truncates its log", when: ["events n2 logTruncated>=1"] },
    ],
    failsIf: [
      {
        when: ["events n2 logTruncated>=1"],
        goalsReached: 1,
        text: "n2 rejected nothing, because nextIndex started at the first conflicting entry. After a second election, it starts further on.",
      },
      {
        when: ["n2 role!=leader"],
        goalsReached: 0,
        text: "Only a leader appends entries on its own, and n2 is no longer one.",
      },
    ],
    hint: "Isolate n2 and create a topic via n2. Wait for a new leader, time out its follower for a second election, then reconnect n2.",
    speed: 1 / 2,
    solution:
      "cut n2\ncreateTopic users node=n2\nrun 500ms\ntimeOut n1\nrun 1s\ntimeOut n3\nrun 1s\nheal n2",
    nearMisses: [
      "cut n2\ncreateTopic users node=n2\nrun 3s\nheal n2",
      "cut n2\nrun 500ms\ntimeOut n1\nrun 1s\ntimeOut n3\nrun 1s\nheal n2",
      "kill n2\nrun 3s\nrestart n2",
    ],
    result: {
      sentence: "n2 rejected the request and was then repaired.",
      reason:
        "The leader’s nextIndex started past the conflict. It backed up to the last matching entry, and n2 truncated the rest.",
    },
  },
};
