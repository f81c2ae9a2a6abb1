import type { Mutant } from "./mutant.ts";

export const BROKER_MUTANTS: readonly Mutant[] = [
  {
    id: "eligible-after-isr-recovers",
    area: "minIsr",
    hunk: [
      "core/metadata/eligible.ts#withValidEligible",
      "partition.isr.length >= minIsrOf(topic, partition)",
      "partition.isr.length > minIsrOf(topic, partition)",
    ],
    harm: "Two of three replicas leave and one returns. The other stays eligible while records are committed without it.",
  },
  {
    id: "eligible-after-lower-minimum",
    area: "minIsr",
    hunk: [
      "core/metadata/topicCommands.ts#alterTopic",
      "isSameMinimum ? altered :",
      "true ? altered :",
    ],
    harm: "A lower min.insync.replicas lets the leader commit alone, and the eligible replica is elected without those records.",
  },
  {
    id: "eligible-with-new-disk",
    area: "minIsr",
    hunk: [
      "core/metadata/nodeCommands.ts#removeNode",
      "partition.eligible?.filter((other) => other !== node)",
      "partition.eligible",
    ],
    harm: "An eligible replica loses its disk and stays eligible, so it can be elected with an empty log.",
  },
  {
    id: "eligible-after-unclean-election",
    area: "minIsr",
    hunk: ["core/metadata/partitionCommands.ts#setPartitionLeader", " eligible: _outdated,", ""],
    harm: "After an unclean election, a replica of the former history stays eligible, although its log may lack what the new leader has committed.",
  },
  {
    id: "eligible-never-elected",
    area: "minIsr",
    hunk: [
      "core/broker/controller/elector.ts#cleanSuccessor",
      "partition.eligible?.includes(replica)",
      "partition.isr.includes(replica)",
    ],
    harm: "The last ISR member fails, and the partition stays without a leader although an eligible replica is running.",
  },
  {
    id: "all-replicas-eligible",
    area: "minIsr",
    hunk: [
      "core/metadata/partitionCommands.ts#updateIsr",
      "eligible: electableOf(current)",
      "eligible: replicas",
    ],
    harm: "When the ISR falls below its minimum, even a replica that left long before becomes eligible.",
  },
  {
    id: "snapshot-send-not-timed",
    area: "snapshots",
    hunk: [
      "core/broker/consensus/readyLoop.ts##send",
      "if (snapshot !== null) this.#snapshotSends.sent(to, snapshot);",
      "",
    ],
    harm: "If the snapshot for a lagging follower is lost, the leader never sends it anything but heartbeats again.",
  },
  {
    id: "installed-members-ignored",
    area: "membership",
    hunk: [
      "core/broker/consensus/readyLoop.ts##applySnapshot",
      "this.#setConfState(confState);",
      "",
    ],
    harm: "A node that learns of a membership change from a snapshot puts the old voters into its own next snapshot, and restarts with them.",
  },
  {
    id: "snapshot-lacks-new-member",
    area: "membership",
    hunk: [
      "core/broker/consensus/readyLoop.ts##applyConfChange",
      "this.storage.membershipChanged(entry.index);",
      "",
    ],
    harm: "A node that is added after the log was compacted waits for a snapshot that includes it, which an idle cluster never takes.",
  },
  {
    id: "lease-never-ends",
    area: "library",
    hunk: [
      "core/raft/readIndex.ts#leaseTicksLeft",
      "const { readOnly } = r;",
      'if (r.readOnlyOption === "leaseBased") return 1; const { readOnly } = r;',
    ],
    harm: "An isolated leader serves stale lease reads until CheckQuorum deposes it, even without clock drift.",
  },
  {
    id: "lease-ends-late",
    area: "reads",
    hunk: [
      "core/raft/lease.ts#ticksLeft",
      "round.endsAt - this.#now()",
      "round.endsAt + 2 - this.#now()",
    ],
    harm: "A leader is cut off, and serves a stale lease read after its successor has committed a change.",
  },
  {
    id: "restore-misses-isr-change",
    area: "snapshots",
    hunk: [
      "core/broker/consensus/metadataState.ts#restore",
      "known.partitionEpoch === partition.partitionEpoch",
      "known.partitionEpoch <= partition.partitionEpoch",
    ],
    harm: "A partition leader that learns of an ISR change only from a snapshot keeps the old ISR, and all its later ISR proposals are rejected.",
  },
  {
    id: "hard-state-not-carried",
    area: "snapshots",
    hunk: [
      "core/broker/storage/walStorage.ts#carryOver",
      'records.push({ kind: "hardState", group, ...this.#lastHardState });',
      "",
    ],
    harm: "Once a snapshot and flushed records have released the segment with the last hard state, a restart forgets the vote.",
  },
  {
    id: "overwritten-entries-recovered",
    area: "disk",
    hunk: [
      "core/broker/storage/recoveredGroup.ts#entry",
      "this.#entries.length = index - this.#base - 1;",
      "",
    ],
    harm: "A deposed leader whose entries were overwritten restarts with both the old and the new ones in its log.",
  },
  {
    id: "replaced-log-recovered",
    area: "snapshots",
    hunk: ["core/broker/storage/recoveredGroup.ts##startAfter", "isInstalled || ", ""],
    harm: "A deposed leader whose uncommitted entries reach past an installed snapshot gets them back if it restarts before the next append.",
  },
  {
    id: "truncated-record-recovered",
    area: "isr",
    hunk: [
      "core/broker/storage/recoveredReplicas.ts#truncate",
      "lastOffset < toOffset",
      "lastOffset <= toOffset",
    ],
    harm: "A former leader that truncated a batch of one record and fetched its replacement recovers both, and cannot restart.",
  },
  {
    id: "expired-session-unnoticed",
    area: "isr",
    hunk: [
      "core/broker/controller/controller.ts#tick",
      "session.hasEnded = true;\n    this.#seen = null;",
      "session.hasEnded = true;",
    ],
    harm: "A partition whose leader fails gets no new leader until something else changes the metadata.",
  },
  {
    id: "epoch-reused-after-restart",
    area: "isr",
    hunk: [
      "core/broker/replicas/partitions.ts##mayHaveLed",
      "index === null ||",
      "index !== null &&",
    ],
    harm: "A leader that loses power and restarts quickly writes other records at offsets that its followers hold in the same epoch.",
  },
  {
    id: "deposed-leader-keeps-role",
    area: "isr",
    hunk: ["core/broker/replicas/partitions.ts##newEpoch", "this.#led.delete(key);", ""],
    harm: "A leader that is replaced while a produce request waits acknowledges it once the new leader's records pass its offset.",
  },
  {
    id: "isr-joined-below-watermark",
    area: "isr",
    hunk: ["core/broker/replicas/isr.ts##expand", "logEndOffset < led.log.highWatermark || ", ""],
    harm: "A follower that returns during writes joins the ISR without the latest acknowledged records, which are lost if it is elected next.",
  },
  {
    id: "isr-change-never-retried",
    area: "isr",
    hunk: [
      "core/broker/replicas/isr.ts##isChangeInFlight",
      "clock.nowUs - last.proposedAtUs",
      "last.proposedAtUs - clock.nowUs",
    ],
    harm: "If a leader's ISR proposal is lost on its way to the controller, a follower that has caught up never rejoins the ISR.",
  },
  {
    id: "followers-assumed-current",
    area: "isr",
    hunk: [
      "core/broker/replicas/ledPartition.ts##updateFollowers",
      "logEndOffset: offset(0)",
      "logEndOffset: this.log.logEndOffset",
    ],
    harm: "A new leader commits records that a lagging ISR member lacks, and a second failover loses records that consumers have read.",
  },
  {
    id: "fetch-before-fsync",
    area: "isr",
    hunk: ["core/broker/replicas/replicaFetcher.ts#run", " || this.#isSyncing(leader)", ""],
    harm: "A follower with a slow disk acknowledges unsynced records, which are lost if it is elected after a power failure.",
  },
  {
    id: "lost-fetch-never-retried",
    area: "isr",
    hunk: ["core/broker/replicas/replicaFetcher.ts##timeOut", "fetch.isInFlight = false;", ""],
    harm: "After one fetch or its response is lost, the follower never fetches from that leader again.",
  },
  {
    id: "truncated-batch-remembered",
    area: "topics",
    hunk: [
      "core/broker/replicas/replicaLog.ts#truncate",
      "this.producers.rebuild(batches.slice(this.#batchAt(start?.offset ?? 0)), start);",
      "",
    ],
    harm: "A former leader that truncated a batch and is elected again takes the producer's retry for a duplicate, and acknowledges records that it lacks.",
  },
  {
    id: "uncommitted-records-flushed",
    area: "topics",
    hunk: [
      "core/broker/replicas/replicaLog.ts##flushableEnd",
      "Math.min(this.#highWatermark,",
      "Math.max(this.#highWatermark,",
    ],
    harm: "An isolated leader flushes uncommitted records, treats them as committed after a restart, and stops when it must truncate them.",
  },
  {
    id: "oldest-batches-remembered",
    area: "topics",
    hunk: [
      "core/broker/replicas/producerStates.ts##remember",
      "slice(-BATCHES_KEPT)",
      "slice(0, BATCHES_KEPT)",
    ],
    harm: "An idempotent producer's seventh batch is rejected as out of order without any fault, and a retry of its sixth is stored twice.",
  },
  {
    id: "proposals-outlive-leadership",
    area: "topics",
    hunk: [
      "core/broker/multiraft/partitionGroup.ts#takeLeaderChange",
      "this.state.leadershipLost(ErrorCode.NOT_LEADER_OR_FOLLOWER);",
      "",
    ],
    harm: "The leader of a Raft partition accepts a batch while it is cut off, and stops when it applies the entry that replaced it.",
  },
  {
    id: "partial-snapshot-stored",
    area: "topics",
    hunk: [
      "core/broker/multiraft/memberSnapshots.ts#received",
      "{ ...message, snapshot: { metadata, data: snapshotOfLog(log, producers, batches) } }",
      "message",
    ],
    harm: "A lagging member of a Raft partition stores a snapshot that relies on records it has not flushed, and cannot restart.",
  },
  {
    id: "flush-not-synced",
    area: "topics",
    hunk: ["core/broker/segments/segmentFlusher.ts##nextFlush", "sync: true", "sync: false"],
    harm: "A power failure loses flushed records after the write-ahead log has released them.",
  },
  {
    id: "deletion-not-logged",
    area: "topics",
    hunk: [
      "core/broker/segments/segmentFlusher.ts##writeDeletion",
      'wal.append({ kind: "truncateReplica", topic, partition, toOffset: FIRST_OFFSET });',
      "",
    ],
    harm: "After a topic with flushed records is deleted, the write-ahead log still refers to its segments, and the node refuses to restart.",
  },
  {
    id: "returning-replica-keeps-id",
    area: "moves",
    hunk: ["core/metadata/reassignment.ts#withNewMembers", "joinsOf(current, node) + 1", "1"],
    harm: "A replica is added, deleted and added again as the same member, without its votes and entries.",
  },
  {
    id: "added-replica-bootstraps",
    area: "moves",
    hunk: [
      "core/broker/multiraft/raftPartitions.ts##bootstrap",
      "founders.map(({ node, generation }) => memberId(node, generation))",
      "partition.replicas.map((node) => memberId(node, joinsOf(partition, node)))",
    ],
    harm: "The new replicas of a move commit first entries of their own, and may elect a leader without any record.",
  },
  {
    id: "move-completes-early",
    area: "moves",
    hunk: [
      "core/broker/multiraft/membershipPlan.ts#move",
      "const leaving =",
      'if (voters.length > 0) return { kind: "completeReassignment" }; const leaving =',
    ],
    harm: "The leader fails while the new voters are still in the joint configuration, whose old voters are deleted.",
  },
  {
    id: "removed-replica-is-heard",
    area: "moves",
    hunk: [
      "core/broker/multiraft/raftPartitions.ts#step",
      "if (isObsolete(this.#parts.metadata(), group.metadata, sender)) return;",
      "",
    ],
    harm: "Without pre-vote and CheckQuorum, a replica that has missed its removal deposes the leader with every campaign.",
  },
  {
    id: "voters-change-unprobed",
    area: "moves",
    hunk: [
      "core/broker/multiraft/membershipPlan.ts#afterProbe",
      "isProbed || isManual ? step : PROBE",
      "step",
    ],
    harm: "An idle partition is reduced to replicas of which one has just died, and its group loses its quorum.",
  },
  {
    id: "first-fetch-catches-up",
    area: "moves",
    hunk: [
      "core/broker/replicas/isr.ts##updateProgress",
      "fetchOffset >= progress.leaderEndOffsetAtFetch",
      "fetchOffset >= progress.leaderEndOffsetAtFetch || progress.leaderEndOffsetAtFetch === Infinity",
    ],
    harm: "The high watermark waits for a new replica's whole copy, or for the lag limit, and so does every write with acks=all.",
  },
  {
    id: "lagging-voter-unreported",
    area: "moves",
    hunk: [
      "core/broker/multiraft/voterLag.ts#measure",
      "behind.map(({ id }) => nodeOfMember(id))",
      "[]",
    ],
    harm: "The cluster reports that it is healthy while a voter lacks records, so a rolling restart stops a broker that the group needs.",
  },
  {
    id: "repaired-observer-promoted",
    area: "observers",
    hunk: [
      "core/broker/controller/members.ts##changeMembership",
      "if (isObserver(",
      "if (of.generation === 0 && isObserver(",
    ],
    harm: "An observer returns from a lost disk as a voter, so the controllers need a larger majority.",
  },
  {
    id: "observer-member-too-early",
    area: "observers",
    hunk: [
      "core/broker/controller/members.ts##hasCaughtUp",
      "return progress.some(",
      "return isObserver(this.#context.config, node) || progress.some(",
    ],
    harm: "A new observer is given partitions before it has the metadata, so they have no leader until it has caught up.",
  },
  {
    id: "observer-removal-needs-voters",
    area: "observers",
    hunk: [
      "core/broker/controller/members.ts##obstacle",
      "mayVote(node) ? [...voters, ...promoted] : null",
      "[...voters, ...promoted]",
    ],
    harm: "An observer cannot be removed or repaired while a voter that the majority needs is fenced, although that voter still votes.",
  },
];
