import { closeSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { rewriteBatchOffsets } from "@chronik/core/wire";
import { leaderEpoch, nodeId, offset } from "@chronik/core/base";
import type { Broker } from "@chronik/core/broker";
import {
  encodeSegmentHeader,
  partitionFileName,
  sealBatch,
} from "../../../core/broker/segments/segmentFile.ts";
import { runBroker } from "../../../core/host/broker/runBroker.ts";
import { kafkaClient, withAdmin } from "../../clients/kafkajs.ts";
import { recordBatch } from "../produceFrame.ts";

const TOPIC = "stored";
const PARTITIONS = 20;
const SEGMENT_BYTES = 16 * 1024 * 1024;
const RECORDS_PER_BATCH = 100;

/**
 * Creates a data directory with `totalBytes` of segments but no indexes, as an older release would have left
 * it.
 */
export async function storePartitions(
  folder: string,
  address: string,
  totalBytes: number,
): Promise<void> {
  const topicId = await createTopic(folder, address);
  const batch = recordBatch(RECORDS_PER_BATCH, Date.now());
  const perSegment = Math.floor(SEGMENT_BYTES / batch.length);
  const segmentCount = Math.ceil(totalBytes / PARTITIONS / SEGMENT_BYTES);
  for (let partition = 0; partition < PARTITIONS; partition++) {
    for (let segment = 0, next = 0; segment < segmentCount; segment++) {
      const place = { topic: TOPIC, topicId, partition, baseOffset: offset(next) };
      const file = openSync(join(folder, partitionFileName(place, place.baseOffset)), "wx");
      const parts = [encodeSegmentHeader({ node: nodeId(1), generation: 0, ...place })];
      for (let at = 0; at < perSegment; at++, next += RECORDS_PER_BATCH) {
        const stored = rewriteBatchOffsets(batch, offset(next), leaderEpoch(0));
        sealBatch(stored, 0);
        parts.push(stored);
      }
      writeSync(file, Buffer.concat(parts));
      closeSync(file);
    }
  }
}

/** Returns the topic ID. */
async function createTopic(folder: string, address: string): Promise<string> {
  let broker: Broker | null = null;
  const running = await runBroker({
    id: 1,
    addresses: [address],
    folder,
    log: () => {},
    observer: { stepped: (one) => void (broker = one) },
  });
  await running.ready;
  const topics = [{ topic: TOPIC, numPartitions: PARTITIONS, replicationFactor: 1 }];
  await withAdmin(kafkaClient([address]), (admin) => admin.createTopics({ topics }));
  const topicId = (broker as Broker | null)?.metadata.topics.get(TOPIC)?.topicId;
  await running.stop();
  if (topicId === undefined) throw new Error("The topic is missing from the broker's metadata.");
  return topicId;
}
