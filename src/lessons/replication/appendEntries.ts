import lines from "lines:core/raft/membership/quorum.ts#the-life-of-an-entry";
import type { Lesson } from "../lesson.ts";

export const lesson: Lesson = {
  goals: [
    "Distinguish appending, committing and applying an entry.",
    "Explain how followers learn that an entry is committed.",
    "Explain why identical logs produce identical state machines.",
  ],
  discussion:
    "Why must commands be deterministic? Each node applies them on its own, so a command that read the clock or a random number would make the state machines diverge.",
  script: `
    cluster seed=7 checkQuorum=false brokerSessionTimeoutUs=60s
    timeOut n1
    run until=2s
    diskFault n3 slow on`,
  scene: {
    kind: "log",
    entry: { index: 8 },
    to: 9,
    show: ["commit", "copies", "matchIndex", "commands", "applied", "client", "messages"],
    answer: ["matchIndex"],
  },
  steps: [
    {
      situation: {
        sentence: "A client is about to create a topic.",
        reason:
          "The command will be entry 8. Once an entry is committed, or final, each node applies it to a state machine: here, a list of topics. n3’s disk is slow.",
      },
      question: "When can the leader, n1, commit entry 8 and apply it?",
      answers: [
        {
          text: "Once it is on n1’s own disk.",
          claim: "cluster safeOn=1",
          whyNot: "If n1 then failed, n2 and n3 could elect a leader that never saw the entry.",
        },
        { text: "Once it is on two of the three disks.", claim: "cluster safeOn=2" },
        {
          text: "Once it is on all three disks.",
          claim: "cluster safeOn=3",
          whyNot: "Then one slow or crashed node would stall every write.",
        },
      ],
      act: { label: "Create the topic", script: "createTopic orders node=n1" },
      speed: 1 / 60,
      meanwhile: [
        {
          when: ["n1 last=8"],
          sentence: "n1 appends entry 8.",
          reason: "It sends AppendEntries to both followers while it syncs its own disk.",
        },
        {
          when: ["n2 last=8"],
          sentence: "The followers append it too.",
          reason:
            "Each responds only after the entry is on its disk. For each node, n1 keeps a matchIndex: the last entry that the node has confirmed.",
        },
      ],
      until: ["n1 commit=8 topics=orders"],
      result: {
        sentence: "n1 committed entry 8 without waiting for n3.",
        reason:
          "With n2’s response, a majority had the entry, so n1 committed and applied it. n1 then appended entry 9, which assigns the topic’s replicas.",
      },
      why: "entry:8",
      checks: ["n2 match=8", "n3 saved=7"],
    },
    {
      scene: {
        kind: "log",
        entry: { index: 8 },
        to: 9,
        show: ["commit", "commands", "applied", "client", "messages"],
      },
      situation: {
        sentence: "n2 has entry 8 but has not applied it.",
        reason:
          "The entry is on n2’s disk, yet only n1 has the `orders` topic. Each node keeps a commit index: the last entry that it knows to be committed.",
      },
      question: "What is n2 waiting for?",
      answers: [
        { text: "n1’s new commit index.", claim: "n2 commit=8 topics=orders" },
        {
          text: "n3’s copy of the entry.",
          claim: "n3 saved>=8",
          whyNot: "Followers do not track each other. n3 is still syncing.",
        },
        {
          text: "Nothing: only the leader applies entries.",
          claim: "n2 topicCount=0",
          whyNot: "Every node runs the state machine, so that any of them can take over.",
        },
      ],
      act: { label: "Continue", script: "" },
      speed: 1 / 60,
      meanwhile: [],
      until: ["n2 topics=orders"],
      result: {
        sentence: "n2 applied entry 8 once it knew of the commit.",
        reason:
          "An uncommitted entry can still be overwritten, so followers wait. Every AppendEntries carries the leader’s commit index.",
      },
      why: "last:committed:n2",
      checks: ["n2 commit=8"],
    },
  ],
  takeaway: {
    text: "Nodes apply the same committed entries in the same order, so they reach the same state.",
    note: "Creating a topic takes a second entry, which assigns its replicas. The client gets its response only after that one too.",
    source: "Raft paper, §5.3",
    href: "https://raft.github.io/raft.pdf",
  },
  code: {
    sentence: "After each response, n1 finds the highest index that a majority has stored.",
    lines,
    when: ["n1 commit=8"],
    values: [
      {
        name: "sorted",
        value: "{n3 match}, {n2 match}, {n1 match}",
        meaning: "The last index on each node’s disk.",
      },
    ],
    effect: "The quorum of three nodes is 2, and the second-highest index is {n2 match}.",
  },
  exercise: {
    label: "append, commit, apply",
    scene: { kind: "log", from: 9, show: ["commit", "commands", "applied", "client", "messages"] },
    script: "diskFault n3 slow off\nrun 1s",
    task: "Take a second topic through the three stages, one at a time, by powering the followers off and on.",
    goals: [
      {
        text: "Appended on n1, with both followers off",
        when: ["n2 state=crashed", "n3 state=crashed", "n1 role=leader uncommitted>=1"],
      },
      {
        text: "Committed, with n3 still off",
        when: ["n3 state=crashed", "n1 role=leader uncommitted=0 topicCount>=2"],
      },
      { text: "Applied on n3", when: ["n3 state=running topicCount>=2", "cluster states=1"] },
    ],
    failsIf: [
      {
        when: ["n1 topicCount>=2"],
        goalsReached: 0,
        text: "A follower was running, so the entry was committed right away.",
      },
      {
        when: ["n3 state=running"],
        goalsReached: 1,
        text: "n3 must stay off until the entry is committed. n1 and n2 are a majority.",
      },
      { when: ["n1 role!=leader"], text: "n1 must stay the leader in this exercise." },
    ],
    hint: "Power off n2 and n3, and create a topic via n1. Power on n2, wait for the commit, and then power on n3.",
    speed: 1 / 4,
    solution: "kill n2\nkill n3\ncreateTopic users node=n1\nrun 2s\nrestart n2\nrun 2s\nrestart n3",
    nearMisses: [
      "createTopic users node=n1",
      "kill n3\ncreateTopic users node=n1\nrun 1s\nrestart n3",
      "kill n2\nkill n3\nrun 1s\nrestart n2\nrun 2s\nrestart n3",
      "kill n2\nkill n3\ncreateTopic users node=n1\nrun 1s\nrestart n2\nrestart n3",
    ],
    result: {
      sentence: "n3 caught up by replaying the log.",
      reason:
        "n1 kept retrying AppendEntries. n3 received the entries that it had missed and applied them in order.",
    },
  },
};
