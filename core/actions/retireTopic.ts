import { topic } from "../broker/console/commands.ts";
import type { ActionTable } from "./action.ts";

/**
 * Precedes a test's deletion of a topic. Its idempotent producers may outlive it and write to a new topic with
 * the same name, whose leader would take their next sequence number for a gap.
 */
export interface RetireTopicAction {
  readonly kind: "retireTopic";
  readonly topic: string;
}

export const retireTopic: ActionTable<RetireTopicAction> = {
  fields: { topic },
  isTraced: true,
  take: (action, { topics, controls, processes }) => {
    topics.delete(action.topic);
    const continued = (controls.continuedProducers ??= new Set());
    for (const { broker, remains } of processes) {
      for (const log of (broker ?? remains)?.replicas.values() ?? []) {
        if (log.topic !== action.topic) continue;
        for (const { producerId } of log.producers.batches) continued.add(producerId);
      }
    }
  },
  describe: () => ({}),
};
