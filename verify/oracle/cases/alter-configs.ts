import {
  alter,
  APPEND,
  DELETE,
  describe,
  ofBroker,
  ofGroup,
  ofTopic,
  replace,
  SET,
  SUBTRACT,
} from "../steps/configs.ts";
import type { Configs } from "../steps/configs.ts";
import { alone, send, settle } from "../steps/steps.ts";
import type { Cases, Steps } from "../steps/steps.ts";
import { topic } from "../steps/topics.ts";

const TOPIC = ofTopic("$t");
const HOUR = { "retention.ms": "3600000" };
const RATE = "leader.replication.throttled.rate";
const THROTTLED = "follower.replication.throttled.replicas";
const THROTTLED_LISTS = [
  "junk",
  "0:1, 0:2",
  "0:1,*",
  "*",
  "*,",
  "*,*",
  "0:1,",
  "0:1,,0:2",
  ",",
  "",
  "0:1,0:1",
  "-1:1",
  "0:2147483648",
];
const MIN_ISR = "min.insync.replicas";
const SET_HOUR = { name: "retention.ms", configOperation: SET, value: "3600000" };

function altered(operation: number, changes: Configs, configs: Record<string, string> = {}): Steps {
  return [
    topic("$t", { configs }),
    alter(TOPIC, operation, changes),
    describe(TOPIC, Object.keys(changes)),
  ];
}

export default {
  set: altered(SET, HOUR),
  "set-bad-value": altered(SET, { "retention.ms": "soon" }, HOUR),
  "set-null": altered(SET, { "retention.ms": null }),
  "set-unknown-name": altered(SET, { "retention.hours": "1" }),
  "set-throttled-replicas": [
    topic("$t"),
    THROTTLED_LISTS.map((list) => alter(TOPIC, SET, { [THROTTLED]: list })),
  ],
  "set-throttled-replicas-v0": [
    topic("$t"),
    send("IncrementalAlterConfigs", 0, {
      resources: [
        { ...TOPIC, configs: [{ name: THROTTLED, configOperation: SET, value: "junk" }] },
      ],
    }),
    send("AlterConfigs", 0, {
      resources: [{ ...TOPIC, configs: [{ name: THROTTLED, value: "junk" }] }],
    }),
  ],
  "append-to-throttled-wildcard": altered(APPEND, { [THROTTLED]: "0:1" }, { [THROTTLED]: "*" }),
  "set-small-segment": [topic("$t"), alter(TOPIC, SET, { "segment.bytes": "1024" })],
  "set-min-isr-above-replicas": altered(SET, { [MIN_ISR]: "3" }, { [MIN_ISR]: "2" }),
  "set-min-isr-to-default": altered(SET, { [MIN_ISR]: "1" }, { [MIN_ISR]: "2" }),
  delete: altered(DELETE, { "retention.ms": null, [MIN_ISR]: null }, { ...HOUR, [MIN_ISR]: "1" }),
  "append-to-default": altered(APPEND, { "cleanup.policy": "compact" }),
  "append-to-number": altered(APPEND, { "retention.ms": "1" }),
  subtract: altered(SUBTRACT, { "cleanup.policy": "delete" }),
  "name-twice": [
    topic("$t"),
    send("IncrementalAlterConfigs", 1, {
      resources: [{ ...TOPIC, configs: [SET_HOUR, { ...SET_HOUR, value: "1" }] }],
    }),
  ],
  "unknown-topic": [alter(TOPIC, SET, HOUR), alter(TOPIC, SET, { "retention.ms": "soon" })],
  "validate-only": [
    topic("$t"),
    send("IncrementalAlterConfigs", 1, {
      resources: [{ ...TOPIC, configs: [SET_HOUR] }],
      validateOnly: true,
    }),
    settle,
    describe(TOPIC, ["retention.ms"]),
  ],
  "replace-resets-others": [
    topic("$t", { configs: HOUR }),
    replace(TOPIC, { "segment.ms": "3600000" }),
    describe(TOPIC, ["retention.ms", "segment.ms"]),
  ],
  "replace-with-null": [
    topic("$t", { configs: HOUR }),
    replace(TOPIC, { "retention.ms": null }),
    describe(TOPIC, ["retention.ms"]),
  ],
  "broker-throttle": [
    alone,
    alter(ofBroker("1"), SET, { [RATE]: "1000000" }),
    describe(ofBroker("1"), [RATE], { show: ({ results }) => results[0].configs[0].value }),
    alter(ofBroker("1"), DELETE, { [RATE]: null }),
  ],
  "broker-read-only": alter(ofBroker("1"), SET, { "num.partitions": "2" }),
  "other-broker": alter(ofBroker("2"), DELETE, { [RATE]: null }),
  "broker-min-isr": [
    alone,
    alter(ofBroker("1"), SET, { [MIN_ISR]: "2" }),
    alter(ofBroker(""), DELETE, { [MIN_ISR]: null }),
  ],
  "cluster-defaults": [
    alone,
    topic("$t"),
    alter(ofBroker(""), SET, { [MIN_ISR]: "2", "log.retention.ms": "7200000" }),
    describe(TOPIC, [MIN_ISR, "retention.ms"]),
    replace(ofBroker(""), { [MIN_ISR]: "1" }),
    describe(TOPIC, [MIN_ISR, "retention.ms"]),
  ],
  group: [
    alter(ofGroup("$g"), SET, { "consumer.session.timeout.ms": "1" }),
    alter(ofGroup("$g"), SET, { "consumer.session.timeout.ms": "50000" }),
    describe(ofGroup("$g"), ["consumer.session.timeout.ms"]),
    replace(ofGroup("$g"), {}),
  ],
} satisfies Cases;
