import type { Lesson } from "../lesson.ts";

const ONE_LEADER = `
  cluster seed=7 tornTails=false onlyStateMachineSafety=true
  timeOut n1
  run until=2s`;

const CREATE_ORDERS =
  "createTopic orders partitionCount=1 replicationFactor=1 minInsyncReplicas=1 node=n1";

export const lesson: Lesson = {
  goals: [
    "Define State Machine Safety, and distinguish it from logs that merely differ.",
    "Find an assumption behind Raft’s safety proof, and build a run that violates it.",
  ],
  discussion:
    "Why is one lying disk enough, in a cluster that tolerates one failure? The majority that committed the entry and the one that elects the next leader may share only one node. Raft tolerates that node crashing, but not forgetting.",
  script: `${ONE_LEADER}
    cut n1
    ${CREATE_ORDERS}
    run until=5s`,
  scene: {
    kind: "log",
    entry: { index: 8, term: 1 },
    to: 8,
    show: ["commit", "commands", "applied"],
  },
  steps: [
    {
      earlier: [
        {
          when: ["n1 saved=8"],
          sentence: "n1 leads, but is isolated",
          reason: "It still appends a client’s write as entry 8.",
        },
        {
          when: ["n2 role=leader commit=8"],
          sentence: "n2 is elected",
          reason: "n1 steps down, and asks for pre-votes in vain.",
        },
      ],
      situation: {
        sentence: "The logs disagree at index 8.",
        reason:
          "n1 appended “create orders” while it was isolated. Meanwhile, the others elected {cluster leader}, which appended its own entry 8.",
      },
      question: "n1 reconnects. Which entry 8 does its state machine apply?",
      answers: [
        {
          text: "Its own, from term 1.",
          claim: "n1 topicCount=1 termAt8=1",
          whyNot: "A node applies only committed entries, and this one never reached a majority.",
        },
        {
          text: "First its own, then the leader’s.",
          claim: "n1 topicCount=1 termAt8=2",
          whyNot:
            "A state machine cannot undo a command, so it never applies an entry that might still be replaced.",
        },
        { text: "Only the leader’s, from term 2.", claim: "n1 topicCount=0 termAt8=2" },
      ],
      act: { label: "Reconnect n1", script: "heal" },
      speed: 1 / 5,
      meanwhile: [],
      until: ["n1 commit>=8 termAt8=2 stage=none"],
      result: {
        sentence: "The logs disagreed, but the state machines never did.",
        reason:
          "Crashes and network faults can make uncommitted entries differ. None of them can change a committed entry.",
      },
      why: "last:logTruncated:n1",
      checks: ["cluster brokenRule=none disagreeAt=none", "events n1 logTruncated=1"],
    },
  ],
  takeaway: {
    text: "Under Raft’s assumptions, no two nodes apply different entries at the same index.",
    note: "This is State Machine Safety. In this challenge, all other invariant checks are off.",
    source: "Raft paper, Figure 3 and §5.4.3",
    href: "https://raft.github.io/raft.pdf",
  },
  exercise: {
    label: "break the guarantee",
    scene: { kind: "log", from: 8, show: ["commit", "commands", "applied", "client"] },
    script: ONE_LEADER,
    task: "Find an assumption that you can violate. Every fault is allowed, including those under “More…”.",
    goals: [
      {
        text: "Two nodes apply different entries at the same index",
        when: ["cluster brokenRule!=none disagreeAt!=none"],
      },
    ],
    failsIf: [
      {
        when: ["cluster brokenRule!=none disagreeAt=none"],
        text: "Close: an applied entry was replaced, but no other node still has it. Keep one node that remembers the old entry.",
      },
    ],
    hint: "Commit an entry on only two nodes. Can a disk fault make one of them forget it, and then elect a leader with the third?",
    speed: 1,
    solution: `cut n3\ndiskFault n2 lyingSync on\n${CREATE_ORDERS}\nrun 1s\nkill n2\ncut n1\nrun 200ms\nheal n3\nrestart n2`,
    nearMisses: [
      `cut n3\n${CREATE_ORDERS}\nrun 1s\nkill n2\ncut n1\nheal n3\nrestart n2`,
      `diskFault n2 lyingSync on\n${CREATE_ORDERS}\nrun 1s\nkill n2\nrestart n2`,
      `diskFault n2 lyingSync on\n${CREATE_ORDERS}\nrun 1s\nkill n2\ncut n1\nrestart n2`,
      `cut n3\ndiskFault n2 lyingSync on\n${CREATE_ORDERS}\nrun 1s\nkillProcess n2\ncut n1\nheal n3\nrestart n2`,
      `diskFault n1 lyingSync on\ndiskFault n2 lyingSync on\ndiskFault n3 lyingSync on\n${CREATE_ORDERS}\nrun 1s\npowerCut\npowerOn`,
    ],
    result: {
      sentence: "Two nodes applied different entries at index {cluster disagreeAt}.",
      reason:
        "Raft assumes that a node never forgets what it has persisted. Here a node did forget, so a leader was elected without a committed entry.",
    },
  },
};
