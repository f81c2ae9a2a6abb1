import { expect, test, vi } from "vitest";
import { leaderEpoch, offset } from "../../base/ids.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { CoordinatorTopic } from "./coordinatorTopic.ts";
import { ShardLog } from "./shardLog.ts";

test.each([
  ["NONE", 1],
  ["NOT_ENOUGH_REPLICAS_AFTER_APPEND", 1],
  ["NOT_LEADER_OR_FOLLOWER", 0],
] as const)("a write that ends with %s is applied %i times", (result, count) => {
  const topic: Partial<CoordinatorTopic> = {
    writeTimeoutUs: 1_000,
    resultOf: () => ErrorCode[result],
  };
  const log = new ShardLog(
    topic as CoordinatorTopic,
    { nowUs: 0, wallOffsetUs: 0 },
    0,
    leaderEpoch(1),
  );
  const onCommit = vi.fn();
  log.track(offset(0), { onCommit });
  log.completeWrites();
  expect(onCommit).toHaveBeenCalledTimes(count);
});
