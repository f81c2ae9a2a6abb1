import lines from "lines:core/raft/step.ts#the-old-leader-returns";
import type { Lesson } from "../lesson.ts";

export const lesson: Lesson = {
  goals: [
    "Explain how two nodes can both believe that they are the leader.",
    "Use terms to decide which of two leaders steps down.",
  ],
  discussion:
    "Do two simultaneous leaders violate Election Safety? No. That property only forbids two leaders in the same term. The stale leader cannot commit anything new, because a majority has moved to a later term.",
  script: `
    cluster seed=7 preVote=false checkQuorum=false brokerSessionTimeoutUs=60s
    timeOut n1
    run until=2s
    cut n1
    createTopic orders node=n1
    run until=4500ms`,
  scene: {
    kind: "log",
    entry: { index: 8, term: 1 },
    to: 8,
    show: ["commit", "commands", "client", "messages"],
  },
  steps: [
    {
      earlier: [
        {
          when: ["n1 saved=8"],
          sentence: "n1 is isolated",
          reason: "It still appends a client’s write as entry 8.",
        },
        {
          when: ["n2 role=leader commit=8"],
          sentence: "n2 is elected",
          reason: "It appends an entry 8 of its own.",
        },
      ],
      situation: {
        sentence: "n1 and n2 both believe they are the leader.",
        reason:
          "n1 was elected in term 1 and then isolated. It has not heard that n2 was elected in term 2.",
      },
      question: "The network heals. Which node is the leader?",
      answers: [
        {
          text: "n1: it was elected first.",
          claim: "n2 role=follower",
          whyNot: "Seniority does not count. Nodes in term 2 reject every request from term 1.",
        },
        { text: "n2: its term is higher.", claim: "cluster leader=n2 leaders=1" },
        {
          text: "Neither: they hold a new election.",
          claim: "cluster term=3",
          whyNot: "n2 still has a majority, and a message from an earlier term cannot disturb it.",
        },
      ],
      act: { label: "Reconnect n1", script: "heal" },
      speed: 1 / 30,
      meanwhile: [
        {
          when: ["n1 side=3"],
          sentence: "Both leaders send heartbeats.",
          reason: "Every message carries its sender’s term.",
        },
      ],
      until: ["cluster leaders=1"],
      result: {
        sentence: "n1 saw term 2 and stepped down.",
        reason:
          "A node that sees a higher term in any message adopts that term and becomes a follower.",
      },
      why: "node:n1",
      checks: ["n1 role=follower term=2"],
    },
    {
      situation: {
        sentence: "There are two different entries at index 8.",
        reason:
          "A log is a list of entries, numbered by index. n1’s is a client’s write from term 1. n2’s is a no-op: the empty entry that a new leader appends.",
      },
      question: "n2 now replicates its log to n1. What happens to n1’s entry 8?",
      answers: [
        {
          text: "It replaces n2’s empty entry.",
          claim: "n2 termAt8=1",
          whyNot: "Entries flow only from the leader to its followers, whatever they contain.",
        },
        {
          text: "It moves to the next index.",
          claim: "n1 last=9",
          whyNot: "An entry never changes its index, and Raft never merges logs.",
        },
        { text: "It is overwritten.", claim: "n1 termAt8=2 last=8" },
      ],
      act: { label: "Continue", script: "" },
      speed: 1 / 30,
      meanwhile: [],
      until: ["n1 match=8"],
      result: {
        sentence: "n1 replaced its entry 8 with n2’s.",
        reason:
          "The write never reached a majority, so n1 never acknowledged it. The client got an error and can retry.",
      },
      why: "last:logTruncated:n1",
      checks: ["events n1 logTruncated=1", "answers NONE=0 NOT_CONTROLLER=1"],
    },
  ],
  takeaway: {
    text: "A stale leader steps down as soon as it sees a higher term.",
    note: "By default, Chronik’s leaders also step down after losing their majority (CheckQuorum). That is off here.",
    source: "Raft paper, §5.1",
    href: "https://raft.github.io/raft.pdf",
  },
  code: {
    sentence: "A node compares terms before it looks at anything else in a message.",
    lines,
    when: ["n1 side=3 role=leader"],
    values: [
      { name: "m.term", value: "{n2 term}", meaning: "The term in the message." },
      { name: "r.term", value: "{n1 term}", meaning: "n1’s own term." },
    ],
    effect: "{n2 term} is higher than {n1 term}, so n1 becomes a follower in term {n2 term}.",
  },
  exercise: {
    label: "depose a stale leader",
    scene: { kind: "log", from: 8, show: ["commands", "client", "messages"] },
    script: "run 500ms",
    task: "Turn n2 into a stale leader, give it a write, and then make it step down.",
    goals: [
      {
        text: "n2 and another node are both leaders",
        when: ["cluster leaders=2 leader!=n2", "n2 role=leader"],
      },
      {
        text: "n2 appends a write that it cannot commit",
        when: ["cluster leaders=2 leader!=n2", "n2 role=leader uncommitted>=1"],
      },
      { text: "n2 steps down", when: ["n2 role=follower"] },
    ],
    failsIf: [
      {
        when: ["n2 state=crashed"],
        text: "A crashed node restarts as a follower. A stale leader has to keep running.",
      },
      {
        when: ["n2 role=follower"],
        goalsReached: 0,
        text: "n2 heard of the new term right away, so it was never stale.",
      },
      {
        when: ["n2 role=follower"],
        goalsReached: 1,
        text: "n2 stepped down before it had accepted a write.",
      },
    ],
    hint: "Isolate n2 and wait for an election. Create a topic via n2, and then reconnect n2.",
    speed: 1 / 2,
    solution: "cut n2\nrun 3s\ncreateTopic users node=n2\nrun 500ms\nheal n2",
    nearMisses: [
      "timeOut n3",
      "cut n2\nrun 3s\nheal n2",
      "cut n2\nrun 3s\ncreateTopic users node=n2\nrun 500ms\nkill n2\nrestart n2",
    ],
    result: {
      sentence: "n2 stepped down when it saw a higher term.",
      reason:
        "While it was stale, n2 could append entries but not commit them, because the majority had moved on.",
    },
  },
};
