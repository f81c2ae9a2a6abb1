import lines from "lines:core/clients/consumer/consumer.ts#the-poll-loop";
import type { Lesson } from "../lesson.ts";
import { BACKLOG, consumer, ordersTopic } from "./backlog.ts";

const worker = (name: string, workMs: number, pollRecords?: number): string =>
  consumer(name, `workMs=${workMs} commit=after maxPollIntervalMs=4000`, pollRecords);

const SMALLER_POLLS = "restartClient c2 maxPollRecords=5";

export const lesson: Lesson = {
  goals: [
    "Predict the lag from the rates of writing and processing.",
    "Distinguish the failures that session.timeout.ms and max.poll.interval.ms detect.",
    "End a loop of rebalances and failed commits.",
  ],
  discussion:
    "Why not set max.poll.interval.ms to a day? A consumer that hangs in its work still sends heartbeats, so it would keep its partitions for that long. A member also joins a rebalance only when it polls, so a slow one can delay its whole group.",
  script: `${ordersTopic(1)}
    run until=2s
    ${worker("c2", 50)}
    run until=3s
    startProducer c9 orders recordsPerSecond=10
    run until=7s`,
  scene: { kind: "group", group: "billing" },
  restarts: {
    "Restart the group with session.timeout.ms=45000": { sessionTimeoutMs: 45_000 },
    "Restart the group with max.poll.interval.ms=8000": { maxPollIntervalMs: 8_000 },
    "Restart the group with max.poll.records=20": { maxPollRecords: 20 },
    "Restart the group with max.poll.records=5": { maxPollRecords: 5 },
  },
  steps: [
    {
      situation: {
        sentence: "Ten records arrive per second, and c2 keeps up.",
        reason:
          "c2 runs a loop: it polls, processes the records, and commits. Its lag is the number of records that are written, but not yet committed.",
      },
      given: ["group billing lag<=5"],
      question: "c2 slows down to 200 ms per record. What happens to the lag?",
      words: "consumer lag keeps growing, slow consumer falls behind, backpressure",
      answers: [
        { text: "It keeps growing.", claim: "group billing lag>=50" },
        {
          text: "It stays small, because writes slow down.",
          claim: "acknowledged<=100",
          whyNot: "A broker never waits for consumers. The log keeps what they have not read yet.",
        },
        {
          text: "It levels off at one poll, ten records.",
          claim: "group billing lag<=20",
          whyNot: "A full poll takes 2 s, and 20 new records arrive in that time.",
        },
      ],
      act: { label: "Slow c2 down", script: "setWork c2 200" },
      speed: 2,
      meanwhile: [
        {
          when: ["group billing lag>=15"],
          sentence: "c2 is falling behind.",
          reason: "The gap between the written and the processed records widens.",
        },
      ],
      until: ["acknowledged>=140"],
      result: {
        sentence: "The lag grows by about five records per second.",
        reason:
          "Ten records arrive per second, and c2 finishes five. Nothing fails, but each record waits longer than the one before it.",
      },
      why: "lag:billing",
      checks: ["group billing lag>=50 lag<=70 rebalances=0"],
      visible: { question: ["Lag: 1", "not rising"], result: ["c2: 200 ms per record", "rising"] },
    },
    {
      script: `${BACKLOG}
        ${worker("c2", 150)}
        ${worker("c3", 150)}
        run until=6200ms`,
      situation: {
        sentence: "In a new run, c2 works through 30 records.",
        reason:
          "A member that sends no heartbeat for `session.timeout.ms` is removed from its group. Here that is 2 s (45 s in Kafka). c3 stands by.",
      },
      question: "c2 slows down, and needs 3 s between two polls. Does it lose its partition?",
      words: "processing takes longer than session.timeout.ms, heartbeat thread",
      answers: [
        {
          text: "Yes. Its session expires after 2 s.",
          claim: "c3 reads=0",
          whyNot: "Heartbeats do not wait for the next poll. A background thread sends them.",
        },
        { text: "No. It keeps the partition.", claim: "c2 reads=0" },
      ],
      act: { label: "Slow c2 down", script: "setWork c2 300" },
      speed: 1,
      meanwhile: [],
      until: ["group billing lag<=10"],
      result: {
        sentence: "c2 kept its partition, and committed.",
        reason:
          "A background thread sent heartbeats while c2 worked. The session only shows that the process is alive, however slow its work is.",
      },
      checks: ["group billing rebalances=0 lag=10", "c2 readCount=20"],
      visible: {
        question: ["record 10 of 10", "Consumer c3, idle"],
        result: ["committed 20", "orders-0: c2 reads", "not paused"],
      },
    },
    {
      script: "run 100ms",
      situation: {
        sentence: "A second timeout watches the loop itself.",
        reason:
          "A consumer must poll again within `max.poll.interval.ms`, which here is 4 s (5 minutes in Kafka). c2 has just polled, and its session lasts 2 s.",
      },
      question: "c2 crashes now. When does c3 get the partition?",
      words: "session.timeout.ms versus max.poll.interval.ms, detect a dead consumer",
      answers: [
        {
          text: "Immediately: the connection closes.",
          claim: "group billing longestPauseMs<=1000",
          whyNot: "A closed connection does not end a membership, because c2 might reconnect.",
        },
        {
          text: "Soon after c2’s session has expired.",
          claim: "group billing longestPauseMs>=1500 longestPauseMs<=3000",
        },
        {
          text: "Only after the poll interval, 4 s.",
          claim: "group billing longestPauseMs>=3500",
          whyNot: "The consumer itself watches that deadline, and a crashed one watches nothing.",
        },
      ],
      act: { label: "Crash c2", script: "stopClient c2 crash" },
      speed: 1 / 2,
      meanwhile: [
        {
          when: ["group billing crashes=1"],
          sentence: "c2’s heartbeats have stopped.",
          reason: "The broker still counts c2 as a member, so nobody reads the partition.",
        },
      ],
      until: ["c3 reads=0", "group billing lag=0"],
      result: {
        sentence: "The session timeout detected the crash.",
        reason:
          "The heartbeats ended with c2’s process. The broker removed c2 when its session expired, and the group gave the partition to c3.",
      },
      why: "group:billing",
      visible: {
        question: ["committed 20", "orders-0: c2 reads"],
        result: ["c2 crashed", "c3 reads"],
      },
    },
    {
      script: `${BACKLOG}
        ${worker("c2", 150)}
        run until=6080ms`,
      situation: {
        sentence: "This time, c2 is alone in its group.",
        reason:
          "Each poll returns ten records (`max.poll.records`), and the next one is due within 4 s. So far, a poll takes 1.5 s.",
      },
      question: "c2 slows down to 500 ms per record, or 5 s per poll. What happens?",
      words:
        "CommitFailedException, max.poll.interval.ms exceeded, consumer poll timeout has expired, rebalance storm, group keeps rebalancing",
      answers: [
        {
          text: "It finishes all records, only later.",
          claim: "group billing lag=0",
          whyNot:
            "Heartbeats are not enough. At its deadline c2 leaves the group, and only members can commit.",
        },
        {
          text: "It repeats one poll, and then continues.",
          claim: "group billing lag=10",
          whyNot: "The repeated poll takes 5 s again, so it misses the deadline too.",
        },
        { text: "It repeats the same poll forever.", claim: "group billing lag=20" },
      ],
      act: { label: "Slow c2 down", script: "setWork c2 500" },
      speed: 1,
      meanwhile: [
        {
          when: ["c2 state=left"],
          sentence: "c2 has missed its deadline, and left the group.",
          reason: "Its application has not noticed, and finishes the poll.",
        },
        {
          when: ["c2 state=stable", "group billing rebalances>=1"],
          sentence: "The commit failed, and c2 has rejoined.",
          reason: "c2 starts at the committed offset, so it gets the same ten records.",
          speed: 2,
        },
      ],
      until: ["c2 readCount>=40 state=left", "group billing unchangedMs>=700"],
      result: {
        sentence: "c2 is always busy, but makes no progress.",
        reason:
          "c2 leaves the group after 4 s, so its commit fails with `CommitFailedException`. It rejoins, gets the same ten records, and is too slow again.",
      },
      why: "repeats:billing",
      checks: ["group billing processedTwice=10 rebalances>=2"],
      visible: {
        question: ["record 10 of 10", "not Consumer c3"],
        result: ["committed 10", "had to poll here", "commit failed", "10 processed twice"],
      },
    },
  ],
  takeaway: {
    text: "The session timeout detects a dead consumer. The poll interval detects a stuck or slow one.",
    note: "Keep `max.poll.records` times the work per record well below `max.poll.interval.ms`. These groups use the classic protocol.",
    source: "Kafka documentation, Consumer Configs",
    href: "https://kafka.apache.org/44/configuration/consumer-configs/#consumerconfigs_max.poll.interval.ms",
  },
  code: {
    sentence: "The consumer, not the broker, checks whether its application has polled in time.",
    lines,
    when: ["c2 state=left"],
    values: [
      { name: "work", value: "10 records", meaning: "The current poll, which takes 5 s." },
      { name: "deadlineOf(work)", value: "poll + 4 s", meaning: "Set by max.poll.interval.ms." },
    ],
    effect: "The deadline has come, so c2 leaves the group while its application is still working.",
  },
  exercise: {
    label: "rescue a stuck group",
    script: `${ordersTopic(2)}
      startProducer c9 orders recordsPerSecond=2
      run until=12s
      ${worker("c2", 500)}
      run until=24s`,
    task: "Two records arrive per second, and each takes 500 ms. End the rebalances, and make the group catch up.",
    goals: [
      {
        text: "Go 5 s without a rebalance",
        when: ["group billing owned>=2 unchangedMs>=5000"],
      },
      {
        text: "Process faster than records arrive, for 7 s",
        when: ["group billing readers>=2 unchangedMs>=7000"],
      },
    ],
    failsIf: [
      {
        when: ["group billing classicConsumers=0 members=0"],
        text: "No consumer is left, so the lag can only grow. Keep one running.",
      },
    ],
    hint: "In c2’s menu, restart the group so that a poll fits before its deadline. One consumer can only just keep up, so add another.",
    speed: 1,
    solution: `${SMALLER_POLLS}\nrun 6s\n${worker("c3", 500, 5)}\nrun 4s`,
    nearMisses: [
      `${SMALLER_POLLS}\nrun 10s`,
      `${worker("c3", 500)}\nrun 10s`,
      `restartClient c2 sessionTimeoutMs=45000\nrun 6s\n${worker("c3", 500)}\nrun 10s`,
    ],
    result: {
      sentence: "The group is stable, and is catching up.",
      reason:
        "Each poll now ends before its deadline, so its commit succeeds. Two consumers finish four records per second, and only two arrive.",
    },
    checks: ["group billing readers=2"],
  },
};
