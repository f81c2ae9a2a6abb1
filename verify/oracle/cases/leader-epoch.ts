import { CURRENT_EPOCH, deleteRecords, movedTopic } from "../steps/offsets.ts";
import { isrOnly, send } from "../steps/steps.ts";
import type { Cases, SendOptions, Step } from "../steps/steps.ts";
import { filledTopic, topic } from "../steps/topics.ts";

function endOf(
  leaderEpoch: number | string,
  currentLeaderEpoch: number | string = -1,
  options: SendOptions = {},
): Step {
  const topics = [{ topic: "$t", partitions: [{ partition: 0, currentLeaderEpoch, leaderEpoch }] }];
  return send("OffsetForLeaderEpoch", 4, { replicaId: -1, topics }, options);
}

export default {
  current: [isrOnly, filledTopic("$t"), endOf(0, 0)],
  "empty-log": [isrOnly, topic("$t"), endOf(0)],
  "unknown-epochs": [filledTopic("$t"), endOf(-1), endOf(50)],
  "known-epoch-ahead": [filledTopic("$t"), endOf(0, 40)],
  "not-leader": [topic("$t"), endOf(0, -1, { to: 2 }), endOf(0, 40, { to: 3 })],
  "unknown-topic": [endOf(0)],
  "after-move": [
    movedTopic("$t"),
    endOf(0, CURRENT_EPOCH),
    endOf(CURRENT_EPOCH, CURRENT_EPOCH, { mask: ["leaderEpoch"] }),
    endOf(0, 0),
  ],
  "records-deleted": [
    movedTopic("$t"),
    deleteRecords("$t", 5, { quiet: true }),
    endOf(0, CURRENT_EPOCH),
  ],
} satisfies Cases;
