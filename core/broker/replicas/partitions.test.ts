import { expect, test } from "vitest";
import { leaderEpoch, nodeId, offset, partitionEpoch } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import { Outbox } from "../outbox.ts";
import { partitionFixture, topicFixture } from "../testing/fixtures.ts";
import { Partitions } from "./partitions.ts";
import { ReplicaLog } from "./replicaLog.ts";

const LED_BY_1 = partitionFixture({
  leaderEpoch: leaderEpoch(3),
  partitionEpoch: partitionEpoch(3),
});

test("a node takes no role until its metadata has caught up to its disk generation", () => {
  let canVote = false;
  const out = new Outbox(true, 0);
  const none = 0 as Index;
  const partitions = new Partitions(nodeId(1), new Map(), none, () => canVote, { nowUs: 0 }, out);
  const topic = topicFixture();
  partitions.changed(LED_BY_1, topic, 5 as Index);
  expect(partitions.led.size).toBe(0);
  expect(partitions.ledBeforeRestart.size).toBe(0);
  expect(out.take()).toEqual([]);
  canVote = true;
  partitions.changed({ ...LED_BY_1, leader: nodeId(2) }, topic, 6 as Index);
  expect(partitions.followed.get(nodeId(2))).toHaveLength(1);
  partitions.changed({ ...LED_BY_1, leaderEpoch: leaderEpoch(4) }, topic, 7 as Index);
  expect([...partitions.led.keys()]).toEqual(["orders-0"]);
});

test("a metadata update does not restore records that expired on a full disk, unless the log was truncated", () => {
  const out = new Outbox(false, 0);
  const partitions = new Partitions(
    nodeId(2),
    new Map(),
    0 as Index,
    () => true,
    { nowUs: 0 },
    out,
  );
  const topic = topicFixture();
  partitions.changed(LED_BY_1, topic, 1 as Index);
  const log = partitions.logs.get("orders-0")!;
  log.expireTo(offset(16));
  partitions.changed({ ...LED_BY_1, logStartOffset: offset(11) }, topic, 2 as Index);
  expect(log.logStartOffset).toBe(16);
  log.truncate(offset(0), true);
  partitions.changed({ ...LED_BY_1, leaderEpoch: leaderEpoch(4) }, topic, 3 as Index);
  expect(log.logStartOffset).toBe(0);
});

function restarted(node: number, recoveredIndex: number): Partitions {
  const log = new ReplicaLog("orders", 0, topicFixture().topicId);
  const logs = new Map([[log.key, log]]);
  const out = new Outbox(false, 0);
  return new Partitions(nodeId(node), logs, recoveredIndex as Index, () => true, { nowUs: 0 }, out);
}

test("a restarted node follows nothing while it replays its metadata", () => {
  const partitions = restarted(2, 5);
  partitions.changed(LED_BY_1, topicFixture(), 1 as Index);
  expect(partitions.followedOf("orders-0")).toBeUndefined();
});

test("a node that has caught up leads an epoch that a snapshot gives it", () => {
  const partitions = restarted(1, 0);
  partitions.changed({ ...LED_BY_1, leader: nodeId(2) }, topicFixture(), 1 as Index);
  partitions.changed({ ...LED_BY_1, leaderEpoch: leaderEpoch(4) }, topicFixture(), null);
  expect([...partitions.led.keys()]).toEqual(["orders-0"]);
});
