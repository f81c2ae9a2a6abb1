import lines from "lines:core/raft/election.ts#two-ask-at-once";
import type { Lesson } from "../lesson.ts";

const WITH_ROUND_TRIP = { kind: "cluster", show: ["timers", "votes", "round-trip"] } as const;

const slowDown = (nodes: readonly string[]): string =>
  nodes.map((node) => `skewClock ${node} percent=25`).join("\n");

export const lesson: Lesson = {
  goals: [
    "Explain how a split vote arises, and how randomized timeouts resolve it.",
    "State the timing requirement: broadcastTime ≪ electionTimeout ≪ MTBF.",
  ],
  discussion:
    "Why not simply choose a very long election timeout? After a leader crashes, the cluster is unavailable for about one timeout, so the timeout must be far shorter than the time between failures.",
  script: `
    cluster seed=257 nodeCount=5 preVote=false
    run until=2200ms
    kill n1
    run until=2400ms`,
  scene: { kind: "cluster" },
  steps: [
    {
      situation: {
        sentence: "The leader, n1, has crashed.",
        reason:
          "Each node picks its election timeout at random. This time, n3 and n4 happen to have picked the same one.",
      },
      question: "n3 and n4 time out together, and each reaches one other voter first. Who wins?",
      answers: [
        {
          text: "n3: the lower ID breaks the tie.",
          claim: "raft leader=n3",
          whyNot: "Raft has no tiebreaker. Only a majority wins an election.",
        },
        {
          text: "Both: each has half of the votes.",
          claim: "cluster leaders=2",
          whyNot: "Two votes are not a majority of five, so neither can claim the term.",
        },
        { text: "Neither of them.", claim: "raft leader=none candidates=2" },
      ],
      act: { label: "Let the timers run", script: "" },
      speed: 1 / 4,
      meanwhile: [
        {
          when: ["raft candidates=2"],
          sentence: "n3 and n4 are both candidates in term 2.",
          reason: "Each votes for itself. n2 and n5 vote for whichever RequestVote arrives first.",
          speed: 1 / 40,
        },
      ],
      until: ["raft candidates=2 responses=8"],
      result: {
        sentence: "The vote is split, two against two.",
        reason:
          "Every running node has used its one vote, and rejected the other candidate. Term 2 will have no leader.",
      },
      why: "election:2",
      checks: ["raft mostVotes=2 majority=3 term=2"],
    },
    {
      situation: {
        sentence: "Term 2 is deadlocked.",
        reason:
          "No node may change its vote in this term, and n1 is still down. Each node picks a new random timeout for every election.",
      },
      question: "How does the deadlock end?",
      answers: [
        { text: "One node times out first, and wins.", claim: "raft leader!=none term=3" },
        {
          text: "It lasts until n1 is back.",
          claim: "raft leader=none term=2",
          whyNot:
            "Four nodes can form a majority. They only need a new term, which gives each a new vote.",
        },
        {
          text: "n3 and n4 tie again, forever.",
          claim: "raft leader=none term>=3",
          whyNot: "That could happen with fixed timeouts. Raft picks new ones for every election.",
        },
      ],
      act: { label: "Let the timers run", script: "" },
      speed: 1 / 4,
      meanwhile: [
        {
          when: ["raft term=3"],
          sentence: "n3 starts term 3 alone.",
          reason: "A higher term turns n4 back into a follower, with a new vote to cast.",
          speed: 1 / 40,
        },
      ],
      until: ["raft leader!=none following=3"],
      result: {
        sentence: "n3 wins term 3.",
        reason:
          "Every node had picked a new random timeout. n3’s expired well before the others, which left it time to collect the votes.",
      },
      why: "leader",
      checks: ["raft leader=n3", "n4 vote=n3"],
    },
    {
      scene: WITH_ROUND_TRIP,
      script: "setNetwork latencyMinUs=1000000 latencyMaxUs=1020000\nrun 50ms",
      situation: {
        sentence: "Now the network becomes slow.",
        reason:
          "So far, a request and its response have taken about 0.1 s. From now on, this round trip takes 2 s.",
      },
      question: "Every message is late, but none is lost. What happens?",
      answers: [
        {
          text: "n3 stays the leader, only slower.",
          claim: "raft leader=n3",
          whyNot:
            "The sudden delay looks like a failure, so a timer expires and a new term begins.",
        },
        { text: "Election after election fails.", claim: "raft leader=none term>=6" },
        {
          text: "Several nodes become leaders at once.",
          claim: "cluster leaders>=2",
          whyNot:
            "Bad timing costs availability, but never safety. A leader still needs a majority.",
        },
      ],
      act: { label: "Let the timers run", script: "" },
      speed: 1 / 2,
      meanwhile: [
        {
          when: ["raft latencyMs=1000"],
          sentence: "Every message now takes a second.",
          reason: "The heartbeats are late, and so are the responses.",
        },
        {
          when: ["raft term>=4 leader=none"],
          sentence: "A new election starts.",
          reason: "The votes will take 2 s to come back, but a candidate waits 1.9 s at most.",
          speed: 2 / 3,
        },
      ],
      until: ["raft term>=7 mostVotes=1"],
      result: {
        sentence: "It is term {raft term}, and there is still no leader.",
        reason:
          "Each candidate times out and starts a new term before its votes arrive. A vote from an old term does not count.",
      },
      why: "leader",
      checks: ["cluster leaders=0"],
    },
  ],
  takeaway: {
    text: "Election timeouts must be random, and much longer than a round trip.",
    note: "The paper’s timing requirement is broadcastTime ≪ electionTimeout ≪ MTBF (one node’s mean time between failures).",
    source: "Raft paper, §5.2 and §5.6",
    href: "https://raft.github.io/raft.pdf",
  },
  code: {
    sentence: "A node grants at most one vote per term.",
    lines,
    when: ["raft candidates=2 responses=8"],
    values: [
      { name: "r.vote", value: "{n4 vote}", meaning: "n4 has voted for itself in term 2." },
      { name: "m.from", value: "{n3 vote}", meaning: "n3 requests that vote too." },
    ],
    effect: "canVote is false, so n4 rejects n3. n3 rejects n4 for the same reason.",
  },
  exercise: {
    label: "fix the timeouts",
    scene: WITH_ROUND_TRIP,
    task: "The network stays slow. Get a leader elected by changing the election timeouts.",
    goals: [
      { text: "A candidate waits long enough for a vote", when: ["raft mostVotes>=2"] },
      { text: "A leader is elected", when: ["raft leader!=none"] },
      { text: "Every running node follows it", when: ["raft leader!=none undecided=0"] },
    ],
    failsIf: [
      {
        when: ["raft latencyMs<=999"],
        text: "A faster network helps, but you can rarely choose your network. Change the timeouts instead.",
      },
    ],
    hint: "Click each of the four running nodes, and quadruple its timeouts. Even one node with a short timeout keeps starting new terms.",
    speed: 1,
    solution: `${slowDown(["n2", "n3", "n4", "n5"])}\nrun 8s`,
    nearMisses: [
      slowDown(["n3"]),
      slowDown(["n2", "n3", "n4"]),
      "restart n1",
      "setNetwork latencyMinUs=25000 latencyMaxUs=60000",
    ],
    result: {
      sentence: "{raft leader} is the leader of term {raft term}.",
      reason:
        "The nodes waited longer than a round trip, so the votes and the first heartbeats arrived before any timer expired.",
    },
  },
  experiment: {
    name: "electionTimeouts",
    label: "vary the timeouts",
    question: "How much randomness does an election need?",
    setup:
      "In every run, the leader of five nodes crashes on a LAN. Under etcd’s rule, even a candidate that cannot win restarts every timer.",
    note: "The last four rows repeat Figure 16 of the Raft paper. The paper gives no fsync time, so ours (2 to 4 ms) is fitted to its results.",
    finding:
      "Once the random range is much wider than a candidate takes to sync and send its requests, split votes become rare. From then on, only a lower minimum shortens the outage much.",
  },
};
