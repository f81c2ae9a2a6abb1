import type { Lesson } from "../lesson.ts";

const SHOWN = ["commit", "copies", "commands", "client", "messages"] as const;

export const lesson: Lesson = {
  goals: [
    "Predict which side of a network partition can commit.",
    "Explain why a quorum is a majority of all nodes, reachable or not.",
  ],
  discussion:
    "A write timed out. Did it fail? The client cannot tell. The entry may still be committed later, by this leader or the next, or it may be overwritten.",
  script: `
    cluster seed=7 nodeCount=5 checkQuorum=false brokerSessionTimeoutUs=60s produceTimeoutMs=800
    timeOut n1
    run until=2s
    cut n1 n2`,
  scene: { kind: "log", entry: { index: 12, term: 1 }, to: 12, show: SHOWN },
  steps: [
    {
      situation: {
        sentence: "The network splits five nodes into two and three.",
        reason: "The leader, n1, can reach only n2. The client can still reach every node.",
      },
      question: "The client sends n1 a write, which becomes entry 12. Is it committed?",
      answers: [
        {
          text: "Yes: every reachable node has it.",
          claim: "n1 commit=12",
          whyNot: "A quorum is a majority of all five nodes. Otherwise, both sides could commit.",
        },
        {
          text: "No: n1 refuses to append it.",
          claim: "n1 last=11",
          whyNot:
            "n1 cannot tell a network partition from slow responses, so it appends the entry and waits.",
        },
        { text: "No: it stays uncommitted.", claim: "n1 last=12 commit=11" },
      ],
      act: { label: "Send the write to n1", script: "createTopic orders node=n1" },
      speed: 1 / 25,
      meanwhile: [
        {
          when: ["n2 match=12"],
          sentence: "n2 has acknowledged entry 12.",
          reason: "The messages to n3, n4 and n5 are lost.",
          speed: 1 / 4,
        },
      ],
      until: ["answers REQUEST_TIMED_OUT=1"],
      result: {
        sentence: "Entry 12 is stuck on two of five nodes.",
        reason:
          "Committing takes three. The commit index stayed at 11, and the client’s request timed out.",
      },
      why: "entry:12:1",
      checks: ["n2 saved=12", "n3 last=11"],
    },
    {
      scene: { kind: "log", entry: { index: 13 }, from: 12, to: 14, show: SHOWN },
      situation: {
        sentence: "n3, n4 and n5 no longer hear from a leader.",
        reason: "n1 is still running, and still believes that it is the leader.",
      },
      question: "A second later, the client sends a write to n4. Can that side commit it?",
      answers: [
        { text: "Yes, under a new leader.", claim: "n4 role=leader commit>=13" },
        {
          text: "No: n1 has to step down first.",
          claim: "cluster leader=n1",
          whyNot: "An election needs three votes, and the old leader’s need not be one of them.",
        },
        {
          text: "No: it lacks n1’s entry 12.",
          claim: "cluster leader=none",
          whyNot: "That entry was never committed, so a new leader does not need it.",
        },
      ],
      act: { label: "Send a write to n4", script: "run 1s\ncreateTopic users node=n4" },
      speed: 1 / 5,
      meanwhile: [
        {
          when: ["n4 role=leader"],
          sentence: "n4 is elected in term 2.",
          reason: "Like every new leader, it starts with a no-op entry.",
        },
      ],
      until: ["answers NONE=1"],
      result: {
        sentence: "The side with three nodes committed entry 13.",
        reason:
          "Three of five nodes can both elect a leader and commit. Only one side of a network partition can have that many.",
      },
      why: "entry:13",
      checks: ["n1 role=leader commit=11"],
    },
    {
      scene: { kind: "log", entry: { index: 12, term: 1 }, to: 14, show: SHOWN },
      situation: {
        sentence: "The two sides have different logs.",
        reason:
          "n1 and n2 have the write that creates `orders`. The other three have the one that creates `users`.",
      },
      question: "The network heals. Which topics exist afterward?",
      answers: [
        {
          text: "Both: the logs are merged.",
          claim: "cluster topics=(users, orders)",
          whyNot:
            "Raft never merges logs. Followers copy the log of the leader with the highest term.",
        },
        { text: "Only `users`.", claim: "n1 topics=users" },
        {
          text: "Only `orders`: it came first.",
          claim: "cluster topics=orders",
          whyNot: "`users` was committed, and a committed entry is never lost.",
        },
      ],
      act: { label: "Heal the partition", script: "heal" },
      speed: 1 / 20,
      meanwhile: [
        {
          when: ["n1 role=follower"],
          sentence: "n1 sees term 2 and steps down.",
          reason: "n4 starts to repair n1’s and n2’s logs.",
        },
      ],
      until: ["n1 match>=14", "n2 match>=14"],
      result: {
        sentence: "n1 and n2 dropped their uncommitted entry 12.",
        reason: "The only write that was lost is the one that was never acknowledged.",
      },
      why: "last:logTruncated:n1",
      checks: ["events n1 logTruncated=1", "events n2 logTruncated=1", "cluster states=1"],
    },
  ],
  takeaway: {
    text: "Only a majority of all nodes can commit, so at most one side makes progress.",
    note: "CheckQuorum is off here. With it, n1 would step down after an election timeout without a majority.",
    source: "Raft paper, §5.2 and §5.3",
    href: "https://raft.github.io/raft.pdf",
  },
  exercise: {
    label: "lose the quorum",
    scene: { kind: "log", from: 14, show: ["commit", "copies", "commands", "client", "messages"] },
    script: "run 500ms",
    task: "Stall the cluster without powering anything off. Then restore the smallest possible quorum.",
    goals: [
      {
        text: "No side has a majority",
        when: ["n1", "n2", "n3", "n4", "n5"].map((node) => `${node} state=running side<=2`),
      },
      { text: "A write is stuck in n4’s log", when: ["n4 role=leader side<=2 uncommitted>=1"] },
      {
        text: "n4 commits it with exactly three nodes",
        when: ["n4 role=leader side=3 uncommitted=0 topicCount>=2"],
      },
    ],
    failsIf: [
      {
        when: ["n4 role!=leader"],
        text: "n4 is no longer the leader. Isolate its followers, so that they cannot elect another.",
      },
      {
        when: ["n4 side>=4"],
        goalsReached: 2,
        text: "That is more than a quorum. Three of five nodes are enough.",
      },
    ],
    hint: "Isolate three followers, and create a topic via n4. Then reconnect just one of them.",
    speed: 1 / 2,
    solution: "cut n1\ncut n2\ncut n3\nrun 2s\ncreateTopic carts node=n4\nrun 2s\nheal n1",
    nearMisses: [
      "cut n1\ncut n2\ncreateTopic carts node=n4",
      "kill n1\nkill n2\nkill n3\ncreateTopic carts node=n4\nrun 1s\nrestart n1",
      "cut n1\ncut n2\ncut n3\nrun 1s\ncreateTopic carts node=n4\nrun 1s\nheal",
    ],
    result: {
      sentence: "The third node completed the quorum.",
      reason:
        "Without a majority, Raft gives up availability rather than consistency. The write waited in n4’s log until a majority was reachable again.",
    },
  },
};
