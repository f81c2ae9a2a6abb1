import type { FamousBug } from "../task.ts";
import { firstViolation, harm } from "./checks.ts";
import { deadlock, fourFixes, panicReport, writePath } from "./chronikStream.ts";
import { GROUPS } from "./groups.ts";

const BUG = { kind: "bug", group: GROUPS.produce, lessons: [] } as const;
const PRODUCE = "core/broker/apis/produce.ts";
/** The page cannot narrate their encoded requests. */
const WITHOUT_EXTERNAL_CLIENTS = { advertisedAddresses: [] };

export const PRODUCE_BUGS: readonly FamousBug[] = [
  {
    ...BUG,
    group: GROUPS.raft,
    id: "follower-appends-proposal",
    title: "A follower appends a proposal",
    about:
      "Only a leader may create entries. An entry that a follower creates has the same index and term as the leader’s next one, so Raft cannot tell them apart.",
    hunks: [
      [
        "core/raft/proposal.ts#forwardProposal",
        "forwardToLeader(r, m);",
        "r.appendEntries(m.entries);",
      ],
    ],
    note: "This is what a leadership check in `propose()` guards against. Raft libraries already prevent it: a follower forwards the proposal.",
    rule: "Log Matching",
    check: harm("isr"),
    sources: [
      fourFixes(
        "The broker called propose() on any node, without checking that it was the leader.",
      ),
    ],
  },
  {
    ...BUG,
    id: "follower-accepts-records",
    title: "A follower accepts records",
    about:
      "Without a working leadership check, a follower appends whatever a producer sends it. The leader assigns the same offset to another record.",
    hunks: [
      [
        `${PRODUCE}##appendPartition`,
        "if (!leadership.isLeader) return this.#forward(origin, request, requested, leadership);",
        "const log = this.#context.partitions.logs.get(partitionKey(topic, partition));",
      ],
      [
        `${PRODUCE}##appendPartition`,
        "const led = this.#context.partitions.led.get(key);",
        "const { leaderEpoch } = leadership;\n  const led = this.#context.partitions.led.get(key) ?? (log && { log, leaderEpoch });",
      ],
    ],
    note: "Both records have the same leader epoch, so the follower’s next fetch may not reveal the difference.",
    rule: "Replicas agree below the high watermark",
    check: harm("isr"),
    sources: [
      panicReport("The produce handler’s leadership check referred to a field that did not exist."),
    ],
  },
  {
    ...BUG,
    id: "record-logged-before-raft",
    title: "A record is logged before Raft commits it",
    about:
      "The leader writes a record to its own WAL, and then proposes it. After a restart, a committed record is replayed twice, and one whose proposal failed comes back.",
    hunks: [
      [
        `${PRODUCE}##propose`,
        "const proposal =",
        `const log = this.#context.partitions.logs.get(key)!;
  const { leaderEpoch } = this.#leadershipOf(log.topic, log.partition)!;
  const { baseOffset } = appendAsLeader(this.#context, { log, leaderEpoch }, header, bytes);
  // Keep it only in the WAL, because applying the entry appends it to the log.
  log.truncate(baseOffset);
  const proposal =`,
      ],
      [
        "core/broker/multiraft/raftPartitions.ts##open",
        "\n  else\n    assert(log.logEndOffset === FIRST_OFFSET, `${key}: a group without a snapshot must be empty`);",
        "",
      ],
    ],
    note: "With Raft, the Raft log is the write-ahead log, so a second copy gives recovery two sources for one record. The edit also removes the assertion that would notice.",
    rule: "State Machine Safety",
    check: harm("topics", WITHOUT_EXTERNAL_CLIENTS),
    sources: [
      writePath("A record goes to the local WAL, then through Raft, and then to a segment."),
    ],
  },
  {
    ...BUG,
    id: "retry-appended-twice",
    title: "A retry is appended twice",
    about:
      "A request can time out although its record is committed. The producer retries, so the leader must recognize the record by its sequence number.",
    hunks: [
      [
        `${PRODUCE}##append`,
        "const check = log.producers.check(header);",
        'const check = { kind: "next" };',
      ],
    ],
    note: "A producer cannot tell a lost request from a lost response. Only the broker knows which one happened.",
    rule: "Each sequence once",
    check: harm("isr"),
    sources: [
      writePath(
        "A produce request blocks until its proposal is committed; the write path lists no check for retries.",
      ),
      {
        title: "Redpanda issue 3039",
        url: "https://github.com/redpanda-data/redpanda/issues/3039",
        about: "An idempotent producer wrote a record twice.",
      },
    ],
    lessons: ["the-idempotent-producer"],
  },
  {
    ...BUG,
    id: "handler-blocks-the-loop",
    title: "A request blocks the loop that it waits for",
    about:
      "The produce handler waits for its proposal to be committed. While it waits, the Ready loop that would commit the proposal cannot run.",
    hunks: [
      [
        "core/broker/serving.ts#metadataChanged",
        "this.raftPartitions.run();",
        "if (this.produce.pending.length === 0) this.raftPartitions.run();",
      ],
    ],
    note: "Chronik’s handlers never block, so the edit pauses the partitions’ Ready loops for as long as a produce request is pending.",
    rule: "Writes are acknowledged",
    check: firstViolation("topics", WITHOUT_EXTERNAL_CLIENTS),
    sources: [
      deadlock(
        "Requests with acks=all hung for 30 seconds, waiting for a proposal that their own handler blocked.",
      ),
    ],
  },
];
