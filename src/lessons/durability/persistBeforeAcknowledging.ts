import lines from "lines:core/broker/consensus/readyLoop.ts#save-first-then-answer";
import type { Lesson } from "../lesson.ts";

/** n3 is down, so the leader needs n1's acknowledgment to commit the entry that a new topic adds. */
const oneFollower = (fault: string): string => `
  cluster seed=1042 checkQuorum=false brokerSessionTimeoutUs=60s tornTails=false
  run until=2s
  kill n3
  run until=2400ms
  createTopic orders
  run until=2480ms
  ${fault}
  run until=2650ms`;

export const lesson: Lesson = {
  goals: [
    "Explain why a follower acknowledges an entry only after the fsync.",
    "Use matchIndex to tell what the leader believes a follower has.",
  ],
  discussion:
    "What could happen if n1 acknowledged the entry before the fsync? n2 would commit it, and a power failure on n1 would leave it on one disk only. n1 and n3 could then elect a leader that lacks a committed entry.",
  script: oneFollower("diskFault n1 slow on"),
  scene: { kind: "ready", node: "n1" },
  steps: [
    {
      situation: {
        sentence: "n1 is still syncing entry 8.",
        reason:
          "The entry came from n2, the leader. n3 is down, so n2 needs n1 for a majority. n2’s matchIndex records how much of the log n1 has acknowledged.",
      },
      question: "n1 loses power now. What happens to entry 8?",
      answers: [
        {
          text: "n1 keeps it: the write had started.",
          claim: "n1 last=8",
          whyNot: "A write that has only reached the page cache may not survive a power failure.",
        },
        { text: "n1 loses it, but n2 never counted it.", claim: "n1 last=7 match=7" },
        {
          text: "n1 loses it after n2 has committed it.",
          claim: "n2 commit>=8",
          whyNot:
            "n2 counts acknowledgments, not the entries it has sent. Its commit index is still 7.",
        },
      ],
      act: { label: "Power off n1", script: "kill n1\ndiskFault n1 slow off\nrun 150ms" },
      speed: 1 / 10,
      meanwhile: [],
      until: ["n1 state=crashed"],
      result: {
        sentence: "The ack was lost along with the entry.",
        reason:
          "Both were waiting for the same fsync. n1 never claimed to have entry 8, so n2’s matchIndex of 7 is still true.",
      },
      why: "ready:n1",
      checks: ["n2 commit=7 last=8"],
    },
    {
      situation: {
        sentence: "Entry 8 is not committed.",
        reason: "Only n2 has it, and one of three nodes is not a majority.",
      },
      question: "n1 restarts without entry 8. What happens to the entry?",
      answers: [
        { text: "n2 resends it, and then commits it.", claim: "n2 commit>=8" },
        {
          text: "n2 removes it from its own log.",
          claim: "n2 last<=7",
          whyNot:
            "A leader never deletes entries from its log. It retries until its followers have them.",
        },
        {
          text: "It waits until n3 is back.",
          claim: "n2 commit=7 last>=8",
          whyNot: "n1 and n2 are a majority. A node that has restarted counts like any other.",
        },
      ],
      act: { label: "Power on n1", script: "restart n1" },
      speed: 1 / 8,
      meanwhile: [
        {
          when: ["n1 state=running"],
          sentence: "n1 recovers its log up to entry 7.",
          reason: "n2 has no acknowledgment beyond that, so it sends the rest again.",
        },
      ],
      until: ["n2 commit>=8"],
      result: {
        sentence: "This time, the fsync finished first.",
        reason:
          "n2 resent entry 8, along with entry 9, which records n1’s restart. n1 acknowledged them only after the fsync, and n2 committed both.",
      },
      why: "ready:n1",
      checks: ["n1 saved=9 match=9", "n2 commit=9"],
    },
  ],
  takeaway: {
    text: "A follower acknowledges an entry only once the entry is on its disk.",
    note: "A crash may lose an unacknowledged entry. That is safe, because no commit depends on that copy.",
    source: "Raft paper, Figure 2",
    href: "https://raft.github.io/raft.pdf",
  },
  code: {
    sentence: "The Ready stays open until the write-ahead log is durable up to its last record.",
    lines,
    when: ["n1 stage=fsync"],
    values: [
      {
        name: "sequence",
        value: "{n1 sequence}",
        meaning: "The Ready’s last record in n1’s write-ahead log.",
      },
      {
        name: "durableSequence",
        value: "{n1 durableSequence}",
        meaning: "The last record synced to disk.",
      },
    ],
    effect: "The function returns false, so the loop does not send the acknowledgment.",
  },
  exercise: {
    label: "lose only the ack",
    script: oneFollower("holdStage n1 persist on"),
    task: "Crash n1 after it persists entry 8, but before it acknowledges it. Then get the entry committed.",
    goals: [
      {
        text: "Stop n1 between the fsync and the ack",
        when: ["n1 stage=sendAfter saved=8 match=7"],
      },
      { text: "Crash n1 with its ack unsent", when: ["n1 state=crashed saved>=8 match=7"] },
      {
        text: "Get entry 8 committed with n1’s help",
        when: ["n1 state=running match>=8", "n2 commit>=8"],
      },
    ],
    failsIf: [
      {
        when: ["n1 state=crashed saved<=7"],
        text: "n1 crashed before the fsync, so it lost the entry as well as the ack.",
      },
      ...[0, 1].map((goalsReached) => ({
        when: ["n1 state=running saved>=8 stage=none"],
        goalsReached,
        text: "n1 has sent its ack. Hold n1 before step 3, and keep it there until it crashes.",
      })),
    ],
    hint: "Click step 3 and hold n1 there. Then click step 2 and release it. Once the fsync is done, power n1 off and on again.",
    speed: 1 / 4,
    solution:
      "holdStage n1 sendAfter on\nholdStage n1 persist off\nrun 200ms\nkill n1\nrun 200ms\nrestart n1",
    nearMisses: [
      "kill n1\nrun 200ms\nrestart n1",
      "holdStage n1 persist off\nrun 200ms\nkill n1\nrun 200ms\nrestart n1",
      "holdStage n1 sendAfter on\nholdStage n1 persist off\nrun 200ms\nholdStage n1 sendAfter off\nrun 5ms\nkill n1\nrestart n1",
      "restart n3",
    ],
    result: {
      sentence: "A lost ack only delays the commit.",
      reason:
        "n1 recovered entry 8 from its disk and acknowledged it later. A follower may have persisted more than it has acknowledged, but never less.",
    },
  },
};
