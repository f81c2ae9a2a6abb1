import lines from "lines:core/clients/consumer/consumer.ts#commit-before-or-after";
import type { Lesson } from "../lesson.ts";
import { BACKLOG, consumer, ordersTopic } from "./backlog.ts";

/** c2 gets the partition, and c3 stands by. Kafka's own poll interval keeps the deadline out of the picture. */
const pair = (commit: string, { workMs = 400, pollRecords = 10 } = {}): string =>
  ["c2", "c3"]
    .map((name) =>
      consumer(name, `workMs=${workMs} maxPollIntervalMs=300000 commit=${commit}`, pollRecords),
    )
    .join("\n");

const CRASH = { label: "Crash c2", script: "stopClient c2 crash" };

export const lesson: Lesson = {
  goals: [
    "Predict from the committed offset whether a crash repeats records or skips them.",
    "Explain why automatic commits give at-least-once processing.",
    "Explain why frequent commits cannot give exactly-once processing.",
  ],
  discussion:
    "How can a billing service avoid charging twice for an order that it processes twice? It can make the work idempotent, for example by storing each charge under its order’s ID. It can also store the offset in the same database transaction as the charge, and resume from there.",
  script: `${BACKLOG}\n${pair("after")}\nrun until=11400ms`,
  scene: { kind: "group", group: "billing" },
  restarts: {
    "Restart the group to commit before processing": { commit: "before" },
    "Restart the group to commit after processing": { commit: "after" },
    "Restart the group to commit automatically": { commit: "auto" },
  },
  steps: [
    {
      situation: {
        sentence: "c2 polls ten records, processes them, then commits.",
        reason:
          "A poll returns the next records, and a commit saves the group’s offset on a broker. c2 has processed 16 records, and committed the first ten.",
      },
      given: ["group billing lag=20"],
      question: "c2 crashes, and the idle c3 takes over. Which records are processed twice?",
      words:
        "at least once, commit after processing, duplicates after a consumer crash, commitSync",
      answers: [
        {
          text: "None. c3 continues where c2 stopped.",
          claim: "group billing processedTwice=0",
          whyNot: "Only c2 knew how far it had come. The broker knows nothing but the last commit.",
        },
        { text: "The six since the last commit.", claim: "group billing processedTwice=6" },
        {
          text: "All 16.",
          claim: "group billing processedTwice=16",
          whyNot: "The committed offset belongs to the group, so it outlives the consumer.",
        },
      ],
      act: CRASH,
      speed: 1,
      meanwhile: [
        {
          when: ["group billing crashes=1"],
          sentence: "Nobody reads the partition.",
          reason:
            "The broker still counts c2 as a member, until 2 s after its last heartbeat (45 s in Kafka).",
        },
        {
          when: ["c3 reads=0"],
          sentence: "c3 starts at the committed offset.",
          reason: "The line of processed records steps back to the last commit.",
        },
      ],
      until: ["group billing lag<=10"],
      result: {
        sentence: "Six records were processed twice.",
        reason:
          "c2 had processed them, but not yet committed them. Committing after the work is called at least once: a crash can repeat records, but skips none.",
      },
      why: "repeats:billing",
      checks: ["group billing neverProcessed=0"],
      visible: {
        question: ["processed 16", "committed 10", "Consumer c3, idle"],
        result: ["c2 crashed", "6 processed twice"],
      },
    },
    {
      script: `${BACKLOG}\n${pair("before")}\nrun until=11400ms`,
      situation: {
        sentence: "In a new run, c2 commits before it processes a poll.",
        reason: "c2 has again processed 16 records, but it has already committed 20.",
      },
      given: ["group billing lag=10"],
      question: "c2 crashes at the same point. What happens to the last four records of its poll?",
      words: "at most once, commit before processing, consumer skips or misses messages",
      answers: [
        { text: "The group never processes them.", claim: "group billing neverProcessed=4" },
        {
          text: "The broker delivers them to c3.",
          claim: "group billing neverProcessed=0",
          whyNot: "A broker does not track single records. The commit marked these four as done.",
        },
        {
          text: "They are deleted from the log.",
          claim: "orders-0 n1 end<=29",
          whyNot: "Reading and committing delete nothing. Another group can still read all 30.",
        },
      ],
      act: CRASH,
      speed: 1,
      meanwhile: [
        {
          when: ["c3 reads=0"],
          sentence: "c3 starts at the committed offset.",
          reason: "This time, the last commit is ahead of the work.",
        },
      ],
      until: ["c3 reads=0", "group billing unchangedMs>=3000"],
      result: {
        sentence: "Four records were skipped, without any error.",
        reason:
          "c2 had committed them, but not yet processed them. Committing before the work is called at most once: a crash can skip records, but repeats none.",
      },
      why: "skips:billing",
      checks: ["group billing processedTwice=0"],
      visible: {
        question: ["processed 16", "committed 20"],
        result: ["c2 crashed", "4 never processed"],
      },
    },
    {
      script: `${BACKLOG}\n${pair("auto")}\nrun until=8900ms`,
      situation: {
        sentence: "Now c2 commits automatically, which is the default.",
        reason:
          "With `enable.auto.commit`, Kafka’s Java consumer commits every 5 s. The first commit is about to fall due, while c2 works on its second poll.",
      },
      question: "c2 crashes after that, with 16 records processed. What does the group do?",
      words: "enable.auto.commit, does auto commit lose messages, auto.commit.interval.ms",
      answers: [
        {
          text: "It skips the rest of that poll.",
          claim: "group billing neverProcessed>=1",
          whyNot:
            "That would take a commit in the middle of the work, but this consumer commits only when it polls.",
        },
        {
          text: "It repeats only the second poll.",
          claim: "group billing processedTwice=6",
          whyNot: "No commit was due yet when c2 polled for the second time.",
        },
        { text: "It repeats all 16 records.", claim: "group billing processedTwice=16" },
      ],
      act: { label: "Crash c2 a little later", script: "run 2500ms\nstopClient c2 crash" },
      speed: 2,
      meanwhile: [
        {
          when: ["group billing crashes=1"],
          sentence: "c2 has crashed before its next poll.",
          reason: "The commit was due, but c2 never sent it.",
        },
        {
          when: ["c3 reads=0"],
          sentence: "c3 starts with the first record.",
          reason: "The group has no commit, so `auto.offset.reset` decides. Here it is `earliest`.",
        },
      ],
      until: ["group billing lag<=10"],
      result: {
        sentence: "Automatic commits are at least once, too.",
        reason:
          "A commit that is due waits for the next poll, when all earlier records are done. So a crash repeats the work since the last commit, and skips none.",
      },
      why: "repeats:billing",
      checks: ["group billing neverProcessed=0"],
      visible: {
        question: ["processed 10", "record 1 of 10"],
        result: ["c2 crashed", "16 processed twice"],
      },
    },
    {
      script: `${BACKLOG}\n${pair("after", { pollRecords: 1 })}\nrun until=8500ms`,
      situation: {
        sentence: "Finally, c2 commits after every single record.",
        reason: "With `max.poll.records=1`, its commits follow its work as closely as they can.",
      },
      question: "Can a crash still make the group process a record twice?",
      words: "commit each message, exactly once, idempotent consumer, deduplication",
      answers: [
        {
          text: "No. This is exactly once.",
          claim: "group billing processedTwice=0",
          whyNot: "The work and the commit are still two steps, and a crash can come between them.",
        },
        { text: "Yes, one record.", claim: "group billing processedTwice=1" },
      ],
      act: {
        label: "Crash c2 at the worst time",
        script:
          "injectFault dropRequest api=OffsetCommit times=1 delayMs=2000\nrun 1s\nstopClient c2 crash",
      },
      speed: 1,
      meanwhile: [
        {
          when: ["group billing crashes=1"],
          sentence: "c2 finished a record, and then crashed.",
          reason: "Its commit was lost on the way, and c2 had no time to retry it.",
        },
      ],
      until: ["c3 reads=0", "group billing unchangedMs>=1800"],
      result: {
        sentence: "One record was still processed twice.",
        reason:
          "c2 did the work, but its commit never reached the broker. Frequent commits make repeats smaller, but the application must still tolerate them.",
      },
      why: "repeats:billing",
      checks: ["group billing neverProcessed=0"],
      visible: {
        question: ["processed 8", "committed 8"],
        result: ["request dropped", "c2 crashed", "1 processed twice"],
      },
    },
  ],
  takeaway: {
    text: "A crash can skip records if you commit before the work, and repeat them if you commit after it.",
    note: "Automatic commits can skip records too, if the application polls again while another thread still works on the last poll.",
    source: "Kafka documentation, Message Delivery Semantics",
    href: "https://kafka.apache.org/44/design/design/#message-delivery-semantics",
  },
  code: {
    sentence: "The poll loop either starts its work immediately, or waits for a commit first.",
    lines,
    when: ["group billing earlyCommitters=2"],
    values: [
      { name: "commit", value: "before", meaning: "The setting in the second run." },
      { name: "poll", value: "10 records", meaning: "All of them are committed together." },
    ],
    effect:
      "The broker stores the offset after the poll’s last record before c2 has processed the first.",
  },
  exercise: {
    label: "skip nothing in a crash",
    script: `${ordersTopic(1)}
      startProducer c9 orders recordsPerSecond=2
      run until=7s
      ${pair("before", { workMs: 500 })}
      run until=10s`,
    task: "This group commits before its work. Change that, and show that a crash now skips no record.",
    goals: [
      {
        text: "Stop committing before the work",
        when: ["group billing earlyCommitters=0 readers=1"],
      },
      {
        text: "Crash the busy consumer during a poll",
        when: ["group billing crashes>=1 processedTwice>=1"],
      },
      {
        text: "Let the other one get past the repeats",
        when: ["group billing readers=1 unchangedMs>=5000"],
      },
    ],
    failsIf: [
      {
        when: ["group billing neverProcessed>=1"],
        text: "The group has skipped records, because they were committed before the crash. Change the setting first.",
      },
      {
        when: ["group billing classicConsumers=0 members=0"],
        text: "No consumer is left to take over. Keep one running.",
      },
    ],
    hint: "In a consumer’s menu, restart the group to commit after processing. Once it works again, crash the busy consumer halfway through a poll.",
    speed: 1,
    solution: "restartClient c2 others=(c3) commit=after\nrun 7s\nstopClient c3 crash",
    nearMisses: [
      "stopClient c2 crash\nrun 4s\nrestartClient c3 commit=after",
      "restartClient c2 others=(c3) commit=after\nrun 7s\nstopClient c3",
      "restartClient c2 others=(c3) commit=after\nrun 7s\nstopClient c2 crash",
    ],
    result: {
      sentence: "The crash repeated work, but skipped none.",
      reason:
        "The commit was behind the work, so the next consumer started with records that were already done. That is the price of at least once.",
    },
    checks: ["group billing neverProcessed=0 processedTwice>=1"],
  },
};
