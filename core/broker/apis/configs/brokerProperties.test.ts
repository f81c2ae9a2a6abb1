import { expect, test } from "vitest";
import { parseBrokerProperties } from "./brokerProperties.ts";

test("converts Kafka's names and units, and scales a timeout that is not set", () => {
  const properties = {
    "num.partitions": "3",
    "broker.heartbeat.interval.ms": "2000",
    "broker.rack": "",
  };
  expect(parseBrokerProperties(properties)).toEqual({
    ok: true,
    config: {
      defaultPartitions: 3,
      brokerHeartbeatIntervalUs: 2_000_000,
      brokerSessionTimeoutUs: 6_000_000,
    },
  });
});

test.each([
  [{ "num.partition": "3" }, /^Unknown setting num.partition\./],
  [{ "num.partitions": "" }, /^num.partitions must be an integer .*, not ""\.$/],
  [
    { "broker.session.timeout.ms": "100" },
    /^broker.heartbeat.interval.ms \(400\) must be less than broker.session.timeout.ms \(100\)\.$/,
  ],
])("rejects %o", (properties, message) => {
  expect(parseBrokerProperties(properties)).toEqual({
    ok: false,
    message: expect.stringMatching(message),
  });
});
