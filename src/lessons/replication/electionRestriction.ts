import lines from "lines:core/raft/log/log.ts#the-election-restriction";
import type { Lesson } from "../lesson.ts";

export const lesson: Lesson = {
  goals: [
    "Decide which of two logs is more up-to-date.",
    "Explain why every leader has all committed entries.",
  ],
  discussion:
    "Must the winner have the most up-to-date log of all? No. Its log only has to be at least as up-to-date as those of a majority, and every majority overlaps the one that committed an entry.",
  // Election timeouts of 100 s or more leave every election to the user.
  script: `
    cluster seed=7 nodeCount=5 preVote=false checkQuorum=false tickUs=1s electionTicks=100 heartbeatTicks=1 brokerSessionTimeoutUs=60s produceTimeoutMs=300
    timeOut n1
    run until=2s
    cut n1
    createTopic orders node=n1
    run 1s
    createTopic users node=n1
    run 1s
    createTopic carts node=n1
    run 1s
    createTopic prices node=n1
    run 100ms
    timeOut n2
    run 900ms
    cut n5
    createTopic payments node=n2
    run 1s
    kill n1
    kill n2
    run 100ms
    restart n1
    heal
    run 400ms`,
  scene: {
    kind: "log",
    entry: { index: 14, term: 2 },
    from: 12,
    to: 15,
    show: ["commit", "votes", "messages"],
    timingOut: "n5",
  },
  steps: [
    {
      situation: {
        sentence: "The leader, n2, has crashed.",
        reason:
          "n5 missed the committed entries 13 and 14. A voter rejects a log that is behind its own. It compares the last entries: first by term, then by index.",
      },
      question: "n5 times out first and requests votes. Is it elected?",
      answers: [
        {
          text: "Yes: nobody has voted yet.",
          claim: "n5 role=leader",
          whyNot:
            "Being first is not enough. RequestVote carries the last log term and index, and voters compare them.",
        },
        { text: "No: n3 and n4 reject it.", claim: "n1 vote=n5" },
        {
          text: "No: every node rejects it.",
          claim: "events n1 voteRefused=1",
          whyNot: "n1 voted for n5, because n5’s last entry is from a later term than its own.",
        },
      ],
      act: { label: "Time out n5", script: "timeOut n5\nrun 200ms" },
      speed: 1 / 25,
      meanwhile: [
        {
          when: ["n5 role=candidate"],
          sentence: "n5 sends RequestVote.",
          reason: "It includes n5’s last entry: term 2, index 12.",
        },
      ],
      until: ["n3 term=3", "n4 term=3"],
      result: {
        sentence: "n5 got only two of five votes.",
        reason:
          "n3’s and n4’s logs end in the same term as n5’s, but are longer. As the leader, n5 would have erased two committed entries.",
      },
      why: "campaign:n5",
      checks: ["events n3 voteRefused=1", "events n4 voteRefused=1", "cluster leader=none"],
    },
    {
      scene: {
        kind: "log",
        entry: { index: 15, term: 1 },
        from: 12,
        to: 15,
        show: ["commit", "votes", "messages"],
        timingOut: "n1",
      },
      situation: {
        sentence: "n1 has the longest log.",
        reason:
          "Its log ends with entry 15, which it never committed when it led term 1. The other logs are shorter, and end in term 2.",
      },
      question: "n1 times out next. Which of n3, n4 and n5 vote for it?",
      answers: [
        {
          text: "All three: its log is the longest.",
          claim: "n1 role=leader",
          whyNot: "Length only breaks a tie between logs that end in the same term.",
        },
        {
          text: "Only n5, whose log is the shortest.",
          claim: "n5 vote=n1",
          whyNot: "Even n5’s short log is more up-to-date, because it ends in term 2.",
        },
        { text: "None.", claim: "events n5 voteRefused=1" },
      ],
      act: { label: "Time out n1", script: "timeOut n1" },
      speed: 1 / 25,
      meanwhile: [
        {
          when: ["n1 role=candidate"],
          sentence: "n1 sends RequestVote.",
          reason: "It includes n1’s last entry: term 1, index 15.",
        },
      ],
      until: ["n1 role=follower term=4"],
      result: {
        sentence: "Every voter rejected n1.",
        reason:
          "Voters compare the last entry’s term first. n1’s extra entries were never committed, and it lacks the ones that were.",
      },
      why: "campaign:n1",
      checks: ["events n3 voteRefused=2", "events n4 voteRefused=2"],
    },
  ],
  takeaway: {
    text: "Voters reject a less up-to-date candidate, so every leader has all committed entries.",
    note: "Pre-vote is off here, and the election timeouts are so long that only you start elections.",
    source: "Raft paper, §5.4.1",
    href: "https://raft.github.io/raft.pdf",
  },
  code: {
    sentence:
      "n5 compares the candidate’s last entry with its own: first the term, then the index.",
    lines,
    values: [
      { name: "lastTerm", value: "{n1 lastTerm}", meaning: "The term of n1’s last entry." },
      { name: "ours", value: "{n5 lastTerm}", meaning: "The term of n5’s last entry." },
    ],
    effect: "{n1 lastTerm} is less than {n5 lastTerm}, so n5 rejects n1 without comparing lengths.",
  },
  exercise: {
    label: "get n5 elected",
    scene: {
      kind: "log",
      entry: { index: 14, term: 2 },
      from: 12,
      to: 15,
      show: ["commit", "votes", "messages"],
    },
    task: "Make n5 the leader. Election timeouts last minutes here, so time nodes out yourself.",
    goals: [
      { text: "n5 has every committed entry", when: ["n5 termAt14=2"] },
      { text: "n5 is the leader", when: ["cluster leader=n5"] },
    ],
    hint: "Only a leader can repair n5’s log. Time out a node that can win, wait for n5 to catch up, and then time out n5.",
    speed: 1 / 4,
    solution: "timeOut n3\nrun 2s\ntimeOut n5",
    nearMisses: [
      "timeOut n5\nrun 1s\ntimeOut n5",
      "kill n3\nkill n4\ntimeOut n5",
      "restart n2\nrun 1s\ntimeOut n5",
      "timeOut n3",
    ],
    result: {
      sentence: "n5 won once its log was up-to-date.",
      reason: "There was no shortcut: any three voters include one that has the committed entries.",
    },
  },
};
