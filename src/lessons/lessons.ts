import { FIRST_VISIT } from "../../ui/screens/learn/firstVisit.ts";
import type { ChapterState, LessonTitle } from "../../ui/screens/lesson/lesson.ts";
import type { Lesson } from "./lesson.ts";

/** Everything that the index shows is stated here, so that the index loads no lesson. */
interface ListedLesson extends LessonTitle {
  /** Its position in release 0.3.0, for links that give a lesson's number instead of its name. */
  readonly linkNumber?: number;
  readonly load: () => Promise<{ readonly lesson: Lesson }>;
}

interface Chapter extends ChapterState {
  readonly lessons: readonly ListedLesson[];
}

/** The course, in order. */
export const CHAPTERS: readonly Chapter[] = [
  {
    title: "Leader election",
    about: "How Raft chooses one leader per term.",
    lessons: [
      {
        name: "one-two-or-three-nodes",
        title: "Why three nodes?",
        about: "One node fails, in clusters of one, two and three.",
        minutes: 3,
        load: () => import("./election/howManyNodes.ts"),
      },
      {
        name: "a-leader-is-elected",
        title: "Elections and RequestVote",
        about: "Five nodes start without a leader, and have to agree on one.",
        minutes: 5,
        linkNumber: 1,
        load: () => import("./election/electionsAndRequestVote.ts"),
      },
      {
        name: "two-ask-at-once",
        title: "Split votes and election timeouts",
        about: "Two nodes time out together, and then the network slows down.",
        minutes: 6,
        linkNumber: 2,
        load: () => import("./election/splitVotes.ts"),
      },
      {
        name: "the-old-leader-returns",
        title: "Terms and stale leaders",
        about: "An isolated leader returns to a cluster that has moved on.",
        minutes: 4,
        linkNumber: 3,
        load: () => import("./election/termsAndStaleLeaders.ts"),
      },
    ],
  },
  {
    title: "Log replication and safety",
    about: "How every node gets the same entries in the same order.",
    lessons: [
      {
        name: "the-life-of-an-entry",
        title: "AppendEntries and replicated state machines",
        about: "Follow one record from the client through the logs into the state machines.",
        minutes: 6,
        linkNumber: 5,
        load: () => import("./replication/appendEntries.ts"),
      },
      {
        name: "a-leader-without-a-majority",
        title: "Network partitions and quorums",
        about: "Five nodes split into two and three, and a client writes to both sides.",
        minutes: 5,
        linkNumber: 6,
        load: () => import("./replication/networkPartitions.ts"),
      },
      {
        name: "the-last-common-entry",
        title: "Log matching and repair",
        about: "Figure 7: a new leader meets six followers whose logs differ from its own.",
        minutes: 6,
        linkNumber: 7,
        load: () => import("./replication/logMatching.ts"),
      },
      {
        name: "the-election-restriction",
        title: "The election restriction",
        about: "Four elections among nodes whose logs differ. Who can win?",
        minutes: 6,
        linkNumber: 8,
        load: () => import("./replication/electionRestriction.ts"),
      },
      {
        name: "copies-are-not-enough",
        title: "Figure 8: entries from earlier terms",
        about: "An entry is on three of five nodes. Is it safe?",
        minutes: 7,
        linkNumber: 9,
        load: () => import("./replication/figure8.ts"),
      },
    ],
  },
  {
    title: "Persistence",
    about: "What a node must have on disk, and when.",
    lessons: [
      {
        name: "the-ready-loop",
        title: "The Ready loop",
        about: "Follow one vote from Raft’s decision to the disk and the network.",
        minutes: 5,
        linkNumber: 14,
        load: () => import("./durability/readyLoop.ts"),
      },
      {
        name: "save-first-then-answer",
        title: "Persist before acknowledging",
        about: "A follower loses power during a write, and then the leader does. What survives?",
        minutes: 7,
        linkNumber: 15,
        load: () => import("./durability/persistBeforeAcknowledging.ts"),
      },
      {
        name: "the-bug-report-that-was-wrong",
        title: "One Ready at a time",
        about: "Test a real bug report against the code, then find the cause of the crash.",
        minutes: 6,
        linkNumber: 16,
        load: () => import("./durability/oneReadyAtATime.ts"),
      },
      {
        name: "make-two-nodes-disagree",
        title: "Challenge: break State Machine Safety",
        about: "Make two nodes apply different entries at the same index, by any means.",
        minutes: 0,
        linkNumber: 20,
        load: () => import("./durability/breakStateMachineSafety.ts"),
      },
    ],
  },
  {
    title: "A complete system",
    about: "How a cluster changes its members, compacts its log and serves clients.",
    lessons: [
      {
        name: "membership-changes",
        title: "Membership changes",
        about: "A cluster gains one voter, and then changes several with joint consensus.",
        minutes: 11,
        linkNumber: 11,
        load: () => import("./system/membershipChanges.ts"),
      },
      {
        name: "snapshots",
        title: "Snapshots and InstallSnapshot",
        about: "A log cannot grow forever, but a follower is far behind.",
        minutes: 8,
        linkNumber: 10,
        load: () => import("./system/snapshots.ts"),
      },
      {
        name: "an-old-leader-answers-a-read",
        title: "Stale reads, leases and retries",
        about: "A replaced leader serves a read, and a client resends a command.",
        minutes: 10,
        linkNumber: 12,
        load: () => import("./system/staleReads.ts"),
      },
      {
        name: "linearizability",
        title: "Linearizability",
        about: "Judge a cluster only by what its clients see: calls, returns and results.",
        minutes: 6,
        linkNumber: 13,
        load: () => import("./system/linearizability.ts"),
      },
    ],
  },
  {
    title: "Extensions of Raft",
    about: "How a cluster keeps its leader on a faulty network.",
    lessons: [
      {
        name: "ask-before-a-new-term",
        title: "Pre-vote",
        about:
          "An isolated follower rejoins a healthy cluster, once without pre-vote and once with it.",
        minutes: 4,
        linkNumber: 4,
        load: () => import("./extensions/preVote.ts"),
      },
      {
        name: "a-real-outage",
        title: "Cloudflare’s outage and CheckQuorum",
        about: "One faulty link keeps a cluster electing leaders, as it did in November 2020.",
        minutes: 7,
        load: () => import("./extensions/cloudflareOutage.ts"),
      },
    ],
  },
  {
    title: "Kafka producers and consumers",
    about: "What a partition promises its clients.",
    lessons: [
      {
        name: "two-kinds-of-leader",
        title: "The controller and the ISR",
        about: "Where Kafka uses Raft, and what happens when one broker fails, and then another.",
        minutes: 9,
        load: () => import("./clients/twoKindsOfLeader.ts"),
      },
      {
        name: "partitions-and-keys",
        title: "Partitions, keys, ordering and consumer groups",
        about: "Where a record goes, in which order it is read, and by whom.",
        minutes: 6,
        linkNumber: 21,
        load: () => import("./clients/partitionsAndKeys.ts"),
      },
      {
        name: "the-high-watermark",
        title: "The high watermark and consumers",
        about: "When a record becomes visible to consumers.",
        minutes: 4,
        linkNumber: 22,
        load: () => import("./clients/highWatermark.ts"),
      },
      {
        name: "what-acks-all-waits-for",
        title: "acks=all: ISR versus majority quorum",
        about: "Two ways to decide that enough replicas have a record.",
        minutes: 6,
        linkNumber: 23,
        load: () => import("./clients/acksAll.ts"),
      },
      {
        name: "the-idempotent-producer",
        title: "Retries and the idempotent producer",
        about: "A producer gets no response, and cannot tell whether its record was written.",
        minutes: 7,
        linkNumber: 24,
        load: () => import("./clients/idempotentProducer.ts"),
      },
      {
        name: "commit-before-or-after",
        title: "At most once and at least once",
        about: "A consumer crashes in the middle of its work. Are records repeated, or skipped?",
        minutes: 7,
        load: () => import("./clients/commitBeforeOrAfter.ts"),
      },
      {
        name: "the-poll-loop",
        title: "Lag, the poll loop and its two timeouts",
        about: "A consumer gets slower and slower, until its group stops making progress.",
        minutes: 8,
        load: () => import("./clients/pollLoop.ts"),
      },
    ],
  },
  {
    title: "Kafka failures",
    about: "What happens to records when brokers fail.",
    lessons: [
      {
        name: "too-few-copies",
        title: "min.insync.replicas",
        about: "Replicas fail one by one while a producer keeps writing.",
        minutes: 5,
        linkNumber: 25,
        load: () => import("./failures/minInsyncReplicas.ts"),
      },
      {
        name: "failover-and-acks",
        title: "Failover, the controller and acks=0/1/all",
        about: "Three records with three acks settings meet the same failure.",
        minutes: 6,
        linkNumber: 26,
        load: () => import("./failures/failoverAndAcks.ts"),
      },
      {
        name: "any-leader-at-any-price",
        title: "Unclean leader election",
        about: "The choice that remains when every in-sync replica is down.",
        minutes: 7,
        linkNumber: 27,
        load: () => import("./failures/uncleanLeaderElection.ts"),
      },
      {
        name: "where-a-follower-cuts-its-log",
        title: "Leader epochs and truncation",
        about: "After a failover, how does a replica know which of its records to keep?",
        minutes: 5,
        linkNumber: 28,
        load: () => import("./failures/leaderEpochs.ts"),
      },
      {
        name: "losing-a-zone",
        title: "Losing an availability zone",
        about: "A whole rack fails. Which topics still accept writes?",
        minutes: 8,
        load: () => import("./failures/zoneFailure.ts"),
      },
    ],
  },
  {
    title: "Records on disk",
    about: "What survives a crash, and what does not.",
    lessons: [
      {
        name: "kill-9-is-no-loss-of-power",
        title: "kill -9 is not a power failure",
        about: "Follow a write through the page cache, and crash the node in two different ways.",
        minutes: 4,
        linkNumber: 17,
        load: () => import("./storage/killNine.ts"),
      },
      {
        name: "half-a-write",
        title: "Torn writes and checksums",
        about: "A node restarts and finds damaged bytes in its log, twice.",
        minutes: 5,
        linkNumber: 18,
        load: () => import("./storage/tornWrites.ts"),
      },
      {
        name: "the-disk-that-lies",
        title: "When fsync lies",
        about: "Three replicas, acks=all, and storage that reports success too early.",
        minutes: 4,
        linkNumber: 19,
        load: () => import("./storage/whenFsyncLies.ts"),
      },
    ],
  },
  {
    title: "Transactions and rebalances",
    about: "How coordinators keep producers and consumers consistent.",
    lessons: [
      {
        name: "transactions",
        title: "Transactions and the last stable offset",
        about: "A producer commits to two partitions, and its coordinator fails halfway through.",
        minutes: 7,
        linkNumber: 29,
        load: () => import("./coordinators/transactions.ts"),
      },
      {
        name: "the-zombie-producer",
        title: "Zombie producers and fencing",
        about: "A stalled producer is replaced, and then wakes up and carries on.",
        minutes: 6,
        linkNumber: 30,
        load: () => import("./coordinators/zombieProducer.ts"),
      },
      {
        name: "rebalances",
        title: "Classic and incremental rebalances",
        about: "A consumer joins each of two groups, which use different protocols.",
        minutes: 8,
        linkNumber: 31,
        load: () => import("./coordinators/rebalances.ts"),
      },
    ],
  },
];

export const LESSONS: readonly ListedLesson[] = CHAPTERS.flatMap(({ lessons }) => lessons);

export const LESSON_NAMES: readonly string[] = LESSONS.map(({ name }) => name);

const INTRODUCTION: ListedLesson = { ...FIRST_VISIT, load: () => import("./firstVisit.ts") };

export function findLesson(name: string): ListedLesson | undefined {
  return [INTRODUCTION, ...LESSONS].find((lesson) => lesson.name === name);
}

export async function loadLesson(name: string): Promise<Lesson> {
  const listed = findLesson(name);
  if (listed === undefined) throw new Error(`There is no lesson "${name}". Add it to CHAPTERS.`);
  return (await listed.load()).lesson;
}
