import type { NodeView, WorldView } from "@chronik/core/view";
import { acts } from "../command/command.ts";
import type { Command } from "../command/command.ts";

const TOPICS = ["orders", "users", "carts", "prices", "refunds", "reviews", "stock", "visits"];

/** A write to the Raft log: one request to this node, without retries. */
export function createTopicCommand({ name, id }: NodeView, world: WorldView): Command {
  const topic = unusedTopic(world);
  const brokers = Object.values(world.nodes).filter(({ isFenced }) => !isFenced);
  const replicationFactor = Math.max(1, Math.min(3, brokers.length));
  const minInsyncReplicas = Math.min(2, replicationFactor);
  return {
    id: `createTopic:${name}`,
    name: `Create a topic via ${name}`,
    section: "records",
    disabledReason: null,
    does: acts({
      kind: "createTopic",
      topic,
      node: id,
      partitionCount: 1,
      replicationFactor,
      minInsyncReplicas,
    }),
  };
}

/** Skips names that were requested before, since such a request may still be committed. */
function unusedTopic({ requests, logs }: WorldView): string {
  const used = new Set([
    ...requests.map(({ target }) => target),
    ...Object.values(logs).flatMap(({ topics = [] }) => topics),
  ]);
  let topic = TOPICS.find((name) => !used.has(name));
  for (let number = 1; topic === undefined; number++) {
    if (!used.has(`topic${number}`)) topic = `topic${number}`;
  }
  return topic;
}
