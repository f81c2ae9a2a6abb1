import lines from "lines:core/raft/election.ts#a-leader-is-elected";
import type { Lesson } from "../lesson.ts";

export const lesson: Lesson = {
  goals: [
    "Describe how a follower becomes a candidate, and a candidate the leader.",
    "Explain why a candidate needs a majority of all nodes, including those that are down.",
  ],
  discussion:
    "Why not let a majority of the running nodes decide? A node cannot tell a crashed peer from an unreachable one, so both sides of a network partition could elect a leader in the same term.",
  script: `
    cluster seed=47 nodeCount=5 preVote=false
    run until=300ms`,
  scene: { kind: "cluster" },
  steps: [
    {
      situation: {
        sentence: "Five followers are waiting for a leader.",
        reason:
          "Each has an election timer, drawn as a ring. When it expires, the node asks the others for votes. Hearing from a leader or granting a vote resets it.",
      },
      question: "No heartbeat will come. Which node becomes the leader?",
      answers: [
        {
          text: "n1: it has the lowest ID.",
          claim: "cluster leader=n1",
          whyNot: "Raft does not rank its nodes. n1 voted for the first candidate that asked.",
        },
        { text: "n3: it has the shortest timeout.", claim: "cluster leader=n3" },
        {
          text: "n2: it has the longest timeout.",
          claim: "cluster leader=n2",
          whyNot: "Waiting longer is no advantage. n2 had voted before its own timer could expire.",
        },
      ],
      act: { label: "Let the timers run", script: "" },
      speed: 1 / 4,
      meanwhile: [
        {
          when: ["n3 role=candidate"],
          sentence: "n3’s election timer expired.",
          reason:
            "n3 starts term 1: a numbered round in which each node has one vote. It votes for itself, and sends RequestVote to every other node.",
          speed: 1 / 40,
        },
        {
          when: ["n3 role=leader"],
          sentence: "n3 has a majority of the votes.",
          reason: "It tells the other nodes that it is the leader.",
          speed: 1 / 8,
        },
      ],
      until: ["raft leader=n3 following=4 settled=yes"],
      result: {
        sentence: "n3 is the leader of term 1.",
        reason:
          "n3 asked first, and won as soon as it had three of five votes. Its heartbeats now keep resetting the other timers.",
      },
      why: "leader",
      checks: ["n1 vote=n3", "n2 vote=n3", "n4 vote=n3", "n5 vote=n3", "cluster term=1"],
    },
    {
      script: "kill n2\nkill n3\nkill n4\nrun 50ms",
      situation: {
        sentence: "Now three of the five nodes have failed.",
        reason:
          "The leader, n3, has lost power, along with n2 and n4. n1 and n5 keep running, and can still reach each other.",
      },
      question: "Can n1 and n5 elect a new leader?",
      answers: [
        {
          text: "Yes: two of two votes are enough.",
          claim: "raft leader!=none term>=2",
          whyNot:
            "Nodes that are down still count. For all that n1 and n5 know, they are only unreachable.",
        },
        {
          text: "No: neither starts an election.",
          claim: "raft term=1",
          whyNot: "A node cannot know who is down. When its timer expires, it always tries.",
        },
        { text: "No: two of five votes are too few.", claim: "raft leader=none mostVotes=2" },
      ],
      act: { label: "Let the timers run", script: "" },
      speed: 1 / 3,
      meanwhile: [
        {
          when: ["n3 state=crashed"],
          sentence: "The heartbeats have stopped.",
          reason: "Nothing resets the election timers anymore.",
        },
        {
          when: ["raft candidates=1"],
          sentence: "{raft candidate} is a candidate in term 2.",
          reason: "It sends RequestVote to all four nodes, but only one can respond.",
          speed: 1 / 40,
        },
      ],
      until: ["raft mostVotes=2"],
      result: {
        sentence: "{raft candidate} has two votes, but needs three.",
        reason:
          "Any two majorities share a node, and that node votes only once per term. So no term can have two leaders.",
      },
      why: "campaign:n5",
      checks: ["raft candidate=n5 majority=3 term=2"],
    },
  ],
  takeaway: {
    text: "A candidate becomes the leader with votes from a majority of the whole cluster.",
    note: "The paper suggests timeouts of 150–300 ms. This cluster uses 1.0–1.9 s, and has pre-vote turned off.",
    source: "Raft paper, §5.2",
    href: "https://raft.github.io/raft.pdf",
  },
  code: {
    sentence: "A candidate counts its votes after every response.",
    lines,
    when: ["raft term=2 mostVotes=2"],
    values: [
      { name: "granted", value: "{raft mostVotes}", meaning: "n5’s own vote, and n1’s." },
      { name: "result", value: "“pending”", meaning: "A majority is {raft majority} votes." },
    ],
    effect:
      "The election is neither won nor lost, so n5 stays a candidate until its timer expires again.",
  },
  exercise: {
    label: "get n2 elected",
    script:
      "cluster seed=4 nodeCount=5 preVote=false\nrun until=300ms\nkill n3\nkill n4\nkill n5\nrun 50ms",
    task: "Only n1 and n2 are running. Let n2 fall short in one election, and then win another.",
    goals: [
      {
        text: "n2 gets every running node’s vote, but too few",
        when: ["n2 role=candidate", "n1 vote=n2", "raft mostVotes=2 running=2"],
      },
      { text: "Just enough nodes are running to elect a leader", when: ["raft running=3"] },
      { text: "n2 asks first in a new term, and wins", when: ["n2 role=leader"] },
    ],
    failsIf: [
      {
        when: ["raft running>=3"],
        goalsReached: 0,
        text: "First let n2 try with only two nodes running.",
      },
      {
        when: ["raft running>=4"],
        text: "That is more than n2 needs: three of five nodes are already a majority.",
      },
      {
        when: ["raft leader!=none leader!=n2"],
        text: "{raft leader} asked first, and won. Time out n2 so that it starts a new term before anyone else does.",
      },
    ],
    hint: "Time out n2, and wait for n1’s vote. Then power on one node, and time out n2 again before another timer expires.",
    speed: 1 / 10,
    solution: "timeOut n2\nrun 200ms\nrestart n3\nrun 100ms\ntimeOut n2",
    nearMisses: [
      "timeOut n2",
      "restart n3\nrun 100ms\ntimeOut n2",
      "timeOut n2\nrun 200ms\nrestart n3",
      "timeOut n2\nrun 200ms\nrestart n4",
      "timeOut n2\nrun 200ms\nrestart n5",
      "timeOut n2\nrun 200ms\npowerOn\nrun 100ms\ntimeOut n2",
    ],
    result: {
      sentence: "n2 is the leader of term {raft term}.",
      reason:
        "A majority of the nodes was running, and n2 asked them before they had voted for anyone else in that term.",
    },
  },
};
