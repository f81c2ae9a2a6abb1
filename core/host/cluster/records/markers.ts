import { isEnding } from "../../../broker/transactions/transitions.ts";
import { partitionKey } from "../../../metadata/index.ts";
import type { TopicMetadata } from "../../../metadata/index.ts";
import type { World } from "../../../sim/index.ts";
import { NotYet } from "../../client/errors.ts";
import type { Call } from "./call.ts";
import { activeBrokers, toLeader } from "./routes.ts";

/** Waits for the markers of the transactions that have ended so far, because EndTxn responds before they are written. */
export async function awaitMarkers(
  call: Call,
  topic: TopicMetadata,
  partition: number,
): Promise<void> {
  const key = partitionKey(topic.topic, partition);
  const earlier = endingIn(call.context.world, key);
  if (earlier.size === 0) return;
  await call.until((world) => {
    const { lastStableOffset, highWatermark } = toLeader(
      topic,
      partition,
    )(world).replicas.get(key)!;
    // An isolated coordinator does not know that its successor has written the markers.
    if (lastStableOffset === highWatermark) return;
    for (const [id, endedAtMs] of endingIn(world, key)) {
      if (earlier.get(id) !== endedAtMs) continue;
      throw new NotYet(`Transaction "${id}" has ended, but ${key} has not replicated its marker.`);
    }
  });
}

/** The transactional ids whose marker the partition still lacks, each with the time of its commit or abort. */
function endingIn(world: World, key: string): ReadonlyMap<string, number> {
  const ending = activeBrokers(world)
    .flatMap(({ transactions }) => transactions.filter(isEnding))
    .filter(({ partitions }) =>
      partitions.some((one) => partitionKey(one.topic, one.partition) === key),
    );
  return new Map(ending.map(({ transactionalId, updatedAtMs }) => [transactionalId, updatedAtMs]));
}
