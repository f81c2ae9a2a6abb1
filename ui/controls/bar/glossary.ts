interface Definition {
  readonly word: string;
  /** One sentence. */
  readonly meaning: string;
  /**
   * A regular expression that finds the term in text; "" never matches. Defaults to the word or its plural.
   */
  readonly pattern?: string;
}

/**
 * The technical terms used on the page, in alphabetical order. They have the same meaning as in the Raft
 * paper and Kafka's documentation.
 */
export const GLOSSARY: readonly Definition[] = [
  {
    word: "ack",
    meaning:
      "An acknowledgment: a follower’s confirmation that entries are on its disk, or a broker’s confirmation to a producer that a record was written.",
  },
  {
    word: "acks",
    pattern: "acks=(?:0|1|all)",
    meaning:
      "What a producer waits for: nothing (0), the partition leader (1), or the whole ISR (all); Chronik also waits for their fsyncs, while Apache Kafka by default does not.",
  },
  {
    word: "AppendEntries",
    pattern: "AppendEntries",
    meaning:
      "The Raft request with which a leader replicates entries; a follower rejects it unless its log contains the entry just before them.",
  },
  {
    word: "applied",
    meaning:
      "A committed entry is applied once the node has executed its command on the state machine.",
  },
  {
    word: "batch",
    pattern: "",
    meaning: "Records or changes that are sent, written or processed together.",
  },
  {
    word: "branch",
    pattern: "branch(?:es)?",
    meaning: "An alternative history of the same run, starting where a different action was taken.",
  },
  {
    word: "broker",
    pattern: "",
    meaning: "A node in its Kafka role: it stores partitions and serves clients.",
  },
  {
    word: "broker epoch",
    meaning:
      "A number that increases each time a broker starts, so that requests from before the restart are rejected.",
  },
  {
    word: "candidate",
    pattern: "",
    meaning: "A node that has started an election and is requesting votes.",
  },
  {
    word: "CheckQuorum",
    meaning:
      "A setting with which a leader steps down without a majority and, in etcd and here, a node that hears from a leader ignores candidates.",
  },
  {
    word: "checksum",
    meaning:
      "A number computed from a record’s bytes and stored with them, which reveals a torn or corrupted write.",
  },
  {
    word: "client",
    pattern: "",
    meaning: "An application that writes records to topics or reads them.",
  },
  { word: "cluster", meaning: "A group of computers that work together as one system." },
  {
    word: "commit",
    pattern: "commit(?:s|ted)?",
    meaning:
      "In Raft, a leader commits an entry from its own term, and all before it, once a majority has persisted it; in Kafka, a record is committed once the whole ISR has it, a transaction once its coordinator has replicated that decision, and a consumer’s offset once a broker has saved it for the group.",
  },
  {
    word: "commit index",
    pattern: "commit index|commitIndex",
    meaning:
      "The highest log index that a node knows to be committed; a node can relearn it from the leader after a restart.",
  },
  {
    word: "consumer group",
    meaning:
      "Consumers that share the partitions of a topic, so that each partition is read by only one of them at a time.",
  },
  {
    word: "controller",
    pattern: "controllers?|Raft leader",
    meaning:
      "The Raft leader of the metadata log, marked with a crown, which creates topics, elects partition leaders and commits ISR changes.",
  },
  {
    word: "election timer",
    pattern: "election time(?:rs?|outs?)",
    meaning:
      "If this timer expires before the node hears from a leader, the node starts an election.",
  },
  {
    word: "eligible leader replica",
    pattern: "eligible (?:leader )?replicas?",
    meaning:
      "A replica that left an ISR below min ISR, after which nothing was committed, so it still has every committed record and can be elected (KIP-966).",
  },
  {
    word: "entry",
    pattern: "entr(?:y|ies)",
    meaning:
      "One item in the replicated log, identified by its index and the term in which it was created.",
  },
  {
    word: "fenced",
    meaning:
      "A broker that the controller considers dead, so it cannot lead any partition, or a producer whose epoch is outdated, so it cannot write.",
  },
  {
    word: "follower",
    pattern: "",
    meaning:
      "A node that replicates a leader’s log: the controller’s metadata log, or a partition leader’s records.",
  },
  {
    word: "fsync",
    pattern: "fsyncs?|synced",
    meaning:
      "Flushes written data to disk so that it survives a power failure; nothing is guaranteed until it returns.",
  },
  {
    word: "generation",
    pattern: "",
    meaning: "The version of a consumer group’s assignment, which increases with every rebalance.",
  },
  {
    word: "hard state",
    meaning:
      "The term and vote, which a node must persist before it responds; the commit index is stored with them, but Raft does not require that.",
  },
  {
    word: "heartbeat",
    meaning:
      "A periodic message that shows that its sender is alive, from a Raft leader to its followers, from a broker to the controller, or from a consumer to its group’s coordinator.",
  },
  {
    word: "HW",
    pattern: "high watermark",
    meaning:
      "High watermark: records below this offset are on every in-sync replica and can be consumed.",
  },
  {
    word: "idempotent producer",
    pattern: "idempotent(?: producers?)?",
    meaning:
      "A producer that numbers its batches, so that the partition leader stores a retried batch only once.",
  },
  {
    word: "InstallSnapshot",
    meaning:
      "The Raft request with which a leader sends its snapshot to a follower that needs entries it has already discarded.",
  },
  {
    word: "invariant",
    meaning:
      "A property that must always hold; all invariants are checked after every step of every node.",
  },
  {
    word: "ISR",
    pattern: "ISRs?|in-sync replicas?",
    meaning:
      "In-sync replicas, written {n1, n2}: the replicas that must have an acks=all write before it is acknowledged, and that are the first choice for a new partition leader.",
  },
  {
    word: "KIP-848",
    pattern: "KIP-848|consumer protocol",
    meaning:
      "The consumer group protocol in which the broker computes the assignment, and each member gives up only the partitions that move.",
  },
  {
    word: "lag",
    pattern: "",
    meaning:
      "The number of readable records in a partition that a consumer group has not committed yet.",
  },
  {
    word: "last stable offset",
    pattern: "last stable offsets?|LSO",
    meaning:
      "The offset of a partition’s first record in an open transaction, or the high watermark if that is lower; read_committed consumers stop there.",
  },
  {
    word: "leader",
    pattern: "",
    meaning:
      "The node that the others replicate from: the controller for the metadata log, and a partition leader for each partition.",
  },
  {
    word: "leader epoch",
    meaning:
      "A number that increases each time a partition gets a new leader, like a term in Raft.",
  },
  {
    word: "learner",
    meaning:
      "A node that receives every entry but does not vote; it can be promoted to a voter once it has caught up.",
  },
  {
    word: "lease",
    meaning:
      "A period, shorter than the election timeout, in which a leader serves reads without contacting its followers; it is safe only if clock drift is bounded.",
  },
  {
    word: "LEO",
    meaning: "Log end offset: the offset that the next record in a replica will get.",
  },
  {
    word: "linearizable",
    meaning:
      "Every operation appears to take effect at one instant between its request and its response, so a read never returns stale data.",
  },
  { word: "log", meaning: "An ordered list of entries or records that grows at its end." },
  {
    word: "majority",
    meaning:
      "More than half of all voters, counting those that are down, so any two majorities overlap.",
  },
  {
    word: "marker",
    meaning:
      "A COMMIT or ABORT record that ends a transaction in one partition; it takes up an offset, but applications never see it.",
  },
  {
    word: "matchIndex",
    meaning: "The highest index at which a leader knows that a follower’s log matches its own.",
  },
  {
    word: "metadata log",
    meaning:
      "The Raft log that holds the cluster’s members, topics, partition leaders and ISRs, but no records.",
  },
  {
    word: "min ISR",
    pattern: "min ISR|min\\.insync\\.replicas",
    meaning: "With fewer in-sync replicas than this, acks=all writes are rejected.",
  },
  {
    word: "network partition",
    meaning: "A network failure that splits the nodes into groups that cannot reach each other.",
  },
  {
    word: "nextIndex",
    meaning:
      "The index of the next entry that a leader will send to a follower; it starts after the leader’s last entry and moves back on each rejection.",
  },
  {
    word: "no-op",
    meaning:
      "The empty entry that a new leader appends; committing it also commits all entries from earlier terms.",
  },
  { word: "offset", meaning: "The position of a record in its partition." },
  {
    word: "page cache",
    meaning:
      "The operating system’s memory for file data; unsynced writes there survive a killed process, but not a power failure.",
  },
  {
    word: "partition",
    meaning:
      "One of a topic’s logs, replicated on several brokers with one of them as the partition leader.",
  },
  {
    word: "partition leader",
    meaning:
      "The broker, marked with a pennant, that accepts a partition’s records; the other replicas fetch from it.",
  },
  {
    word: "pre-vote",
    meaning:
      "A trial vote that checks whether a node could win an election before it starts a new term.",
  },
  {
    word: "producer epoch",
    meaning:
      "A counter that rises when a producer takes over a transactional ID or ends a transaction, so that brokers can reject outdated requests.",
  },
  {
    word: "quorum",
    meaning: "A majority of the voters, so any two quorums overlap.",
  },
  {
    word: "Raft",
    pattern: "",
    meaning:
      "A consensus algorithm in which an elected leader replicates a log, and a majority of the nodes commits each entry.",
  },
  {
    word: "read_committed",
    pattern: "read_committed",
    meaning:
      "The isolation level at which a consumer waits for open transactions and skips aborted records.",
  },
  {
    word: "ReadIndex",
    meaning:
      "A linearizable read without a log entry: the leader notes its commit index, confirms its leadership with a majority, and responds once it has applied that index.",
  },
  {
    word: "Ready",
    meaning:
      "A batch of work that Raft hands to the node: state to persist, messages to send and entries to apply.",
  },
  {
    word: "rebalance",
    meaning: "The redistribution of a group’s partitions after its members or topics have changed.",
  },
  {
    word: "record",
    pattern: "",
    meaning: "A key and a value, which clients write and read.",
  },
  {
    word: "replica",
    pattern: "",
    meaning: "One broker’s copy of a partition.",
  },
  {
    word: "RequestVote",
    meaning:
      "The Raft request with which a candidate asks for a vote; a node grants at most one per term, and only if the candidate’s log is at least as up-to-date as its own.",
  },
  {
    word: "snapshot",
    meaning: "The state as of a given entry, which replaces all entries up to that one.",
  },
  {
    word: "split vote",
    meaning:
      "An election in which no candidate gets a majority, so another one follows in a new term.",
  },
  {
    word: "state machine",
    meaning:
      "The state that a node builds by applying committed entries in order, which makes it the same on every node.",
  },
  {
    word: "stranded",
    meaning: "An entry that was never committed and will be overwritten by the leader’s.",
  },
  {
    word: "term",
    meaning:
      "A numbered period that begins with an election and has at most one leader; each node shows the highest term that it has seen.",
  },
  { word: "topic", meaning: "A named stream of records." },
  { word: "torn", meaning: "A write that was only partly completed when the power failed." },
  {
    word: "transaction",
    pattern: "transactions?(?! coordinator)",
    meaning: "A set of writes to one or more partitions that is committed or aborted as a whole.",
  },
  {
    word: "transaction coordinator",
    meaning:
      "The broker that logs a transaction’s state in __transaction_state and sends its markers.",
  },
  {
    word: "transactional ID",
    meaning:
      "A name that identifies a producer across restarts; only the newest producer with that name may write.",
  },
  {
    word: "truncate",
    pattern: "truncat(?:es?|ed|ion)",
    meaning: "To remove the end of a log, because it conflicts with the leader’s log or was torn.",
  },
  {
    word: "unclean election",
    pattern: "unclean (?:leader )?elections?",
    meaning:
      "Electing a partition leader that is neither in the ISR nor eligible, which restores availability but can lose acknowledged records.",
  },
  {
    word: "WAL",
    meaning:
      "Write-ahead log: the file where a node persists every change before acknowledging it.",
  },
  { word: "zombie", meaning: "A producer that has been replaced but is still running." },
];
