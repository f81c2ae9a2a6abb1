import { decodeRecordBatch } from "../../wire/index.ts";
import { isTransactional, readMarker } from "../../wire/recordBatch.ts";
import { loadConsumerGroup } from "./consumer/consumerGroup.ts";
import { replayConsumerRecord } from "./consumer/records.ts";
import type { StoredGroup } from "./consumer/records.ts";
import { Group } from "./group.ts";
import { decodeOffsetsRecord } from "./offsetsRecord.ts";
import type { GroupValue, OffsetsRecord } from "./offsetsRecord.ts";
import type { OffsetsTopic } from "./offsetsTopic.ts";
import { OffsetStore } from "./offsetStore.ts";
import type { Shard } from "./shard.ts";

/** Fills a new shard with the groups and offsets in its partition's log. */
export function loadGroups(shard: Shard, batches: Iterable<Uint8Array>, topic: OffsetsTopic): void {
  const values = new Map<string, GroupValue>();
  const consumerGroups = new Map<string, StoredGroup>();
  const stores = new Map<string, OffsetStore>();
  for (const batch of batches) {
    const decoded = decodeRecordBatch(batch);
    if (!decoded.ok) continue;
    const { header, records } = decoded.batch;
    const marker = readMarker(batch);
    if (marker !== null) {
      for (const [store] of shard.takeTransaction(header.producerId)) {
        store.endTransaction(header.producerId, marker.isCommit);
      }
      continue;
    }
    const producerId = isTransactional(header) ? header.producerId : undefined;
    for (const { key, value } of records) {
      const record = decodeOffsetsRecord(key, value);
      if (record === null) {
        replayConsumerRecord(consumerGroups, { key, value });
        continue;
      }
      const { groupId } = record;
      if (record.kind === "offset") {
        const store = stores.get(groupId) ?? new OffsetStore();
        stores.set(groupId, store);
        store.apply({ records: [withTopicId(record, topic)], producerId });
        if (producerId !== undefined) shard.addToTransaction(producerId, groupId, store);
      } else if (record.value === null) values.delete(groupId);
      else values.set(groupId, record.value);
    }
  }
  for (const [groupId, value] of values) {
    shard.groups.set(groupId, new Group(groupId, shard.context, value, stores.get(groupId)));
  }
  for (const [groupId, stored] of consumerGroups) {
    const group = loadConsumerGroup(
      groupId,
      shard,
      stores.get(groupId) ?? new OffsetStore(),
      stored,
    );
    if (group !== null) shard.groups.set(groupId, group);
  }
  for (const [groupId, store] of stores) {
    if (!store.isEmpty && !shard.groups.has(groupId)) shard.create(groupId, store);
  }
}

/** A record in an older format has no topic id, so assume that it belongs to the current topic. */
function withTopicId(
  record: Extract<OffsetsRecord, { kind: "offset" }>,
  topics: OffsetsTopic,
): OffsetsRecord {
  const { topic, partition, value } = record;
  if (value?.topicId !== null) return record;
  return { ...record, value: { ...value, topicId: topics.topicIdOf(topic, partition) } };
}
