import { describe, ofBroker, ofGroup, ofLogger, ofTopic } from "../steps/configs.ts";
import type { Cases } from "../steps/steps.ts";
import { topic } from "../steps/topics.ts";

export default {
  defaults: [
    topic("$t"),
    describe(ofTopic("$t"), null, {
      show: ({ results }) => ({
        configs: results[0].configs.filter(
          ({ name }: { name: string }) => name !== "replication.mode",
        ),
      }),
    }),
  ],
  synonyms: [
    topic("$t", { configs: { "max.message.bytes": 5000 } }),
    describe(ofTopic("$t"), ["max.message.bytes"]),
  ],
  "unknown-name": [topic("$t"), describe(ofTopic("$t"), ["no.such.config"])],
  "unknown-topic": [describe(ofTopic("$t"), null), describe(ofTopic("no name"), null)],
  "unknown-type": [describe({ resourceType: 3, resourceName: "a" }, null)],
  "other-broker": [describe(ofBroker("2"), null), describe(ofLogger("2"), null)],
  "broker-limits": [describe(ofBroker("1"), ["message.max.bytes", "num.partitions"])],
  "broker-topic-defaults": [
    describe(ofBroker("1"), [
      "min.insync.replicas",
      "log.cleanup.policy",
      "compression.type",
      "delete.topic.enable",
      "log.retention.ms",
      "log.retention.hours",
      "log.roll.hours",
      "offsets.retention.minutes",
      "auto.create.topics.enable",
    ]),
  ],
  "all-brokers": [describe(ofBroker(""), null)],
  "broker-logger": [describe(ofLogger("1"), ["no.such.logger"])],
  group: [describe(ofGroup("$g"), ["consumer.session.timeout.ms"]), describe(ofGroup(""), null)],
} satisfies Cases;
