/** The configs with which a topic can be created, and how they are read back. */
import { describe, entries, ofTopic } from "../steps/configs.ts";
import type { Configs } from "../steps/configs.ts";
import { send, settle } from "../steps/steps.ts";
import type { Cases, Steps } from "../steps/steps.ts";
import { TIMEOUT_MS } from "../steps/topics.ts";

function created(configs: Configs): Steps {
  const topics = [
    { name: "$t", numPartitions: 1, replicationFactor: 2, configs: entries(configs) },
  ];
  return [
    send("CreateTopics", 7, { topics, timeoutMs: TIMEOUT_MS }, { quiet: true }),
    settle,
    describe(ofTopic("$t"), Object.keys(configs)),
  ];
}

export default {
  "set-cleanup": created({
    "cleanup.policy": "compact",
    "delete.retention.ms": "1000",
    "min.cleanable.dirty.ratio": "0.1",
    "min.compaction.lag.ms": "1000",
    "max.compaction.lag.ms": "60000",
  }),
  "set-compression": created({
    "compression.type": "lz4",
    "compression.gzip.level": "6",
    "compression.lz4.level": "3",
    "compression.zstd.level": "10",
  }),
  "set-segments": created({
    "segment.bytes": "10485760",
    "segment.ms": "3600000",
    "segment.jitter.ms": "1000",
    "segment.index.bytes": "1048576",
    "index.interval.bytes": "1024",
    preallocate: "true",
  }),
  "set-retention": created({ "retention.ms": "-1", "retention.bytes": "10737418240" }),
  "set-timestamps": created({
    "message.timestamp.type": "LogAppendTime",
    "message.timestamp.after.max.ms": "1000",
    "message.timestamp.before.max.ms": "1000",
  }),
  "set-replication": created({
    "min.insync.replicas": "2",
    "unclean.leader.election.enable": "true",
    "max.message.bytes": "2000000",
  }),
  "set-throttled-replicas": created({
    "leader.replication.throttled.replicas": "0:1,0:2",
    "follower.replication.throttled.replicas": "*",
  }),
  "set-remote-storage-off": created({
    "remote.storage.enable": "false",
    "local.retention.ms": "3600000",
    "remote.copy.lag.ms": "5",
  }),
  "set-max-decompressed-bytes": created({ "max.decompressed.message.bytes": "10485760" }),
  "set-dead-letter-queue": created({ "errors.deadletterqueue.group.enable": "false" }),
  "set-to-default": created({
    "min.insync.replicas": "1",
    "unclean.leader.election.enable": "false",
  }),
  "set-min-isr-above-replicas": created({ "min.insync.replicas": "3" }),
  "set-largest-long": created({ "retention.ms": "9223372036854775807" }),
  "set-boolean-in-capitals": created({
    "unclean.leader.election.enable": "TRUE",
    preallocate: "True",
  }),
  "set-with-spaces": created({ "cleanup.policy": "compact, delete", "retention.ms": " 3600000 " }),
  "set-other-spellings": created({
    "cleanup.policy": "delete,delete",
    "min.insync.replicas": "+02",
    "retention.bytes": "-05",
    "min.cleanable.dirty.ratio": "1e-4",
  }),
  "set-empty-cleanup-policy": created({ "cleanup.policy": "" }),
  "bad-unknown-name": created({ "retention.hours": "1" }),
  "bad-null-value": created({ "retention.ms": null }),
  "bad-number": created({ "retention.ms": "7d" }),
  "bad-cleanup-policy": created({ "cleanup.policy": "compacted" }),
  "bad-compaction-lags-crossed": created({
    "min.compaction.lag.ms": "2000",
    "max.compaction.lag.ms": "1000",
  }),
  "bad-remote-storage-on": created({ "remote.storage.enable": "true" }),
  "bad-gzip-level-zero": created({ "compression.gzip.level": "0" }),
  "bad-segment-below-1mb": created({ "segment.bytes": "1024" }),
  "bad-throttled-replicas": created({ "leader.replication.throttled.replicas": "1,2" }),
  "removed-downconversion": created({ "message.downconversion.enable": "true" }),
} satisfies Cases;
