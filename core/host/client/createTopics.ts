import { ErrorCode } from "../../wire/index.ts";
import type { CreateTopicsRequest } from "../../wire/index.ts";
import { throwIfFailed, leaderOf, withRetries } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";

const TIMEOUT_MS = 10_000;

type Wanted = Omit<CreateTopicsRequest["topics"][number], "topic" | "assignments">;

/** Creates topics, and resolves once all their partitions have leaders. */
export async function createTopics(
  cluster: Cluster,
  names: readonly string[],
  wanted: Wanted,
): Promise<void> {
  const { topics: known } = await withRetries(() => cluster.metadata(names));
  const existed = ({ topic }: { readonly topic: string }): boolean =>
    known.some((one) => one.topic === topic && one.errorCode === ErrorCode.NONE);
  await withRetries(async () => {
    const { topics: results } = await cluster.requestController({
      api: "createTopics",
      topics: names.map((topic) => ({ topic, ...wanted, assignments: [] })),
      timeoutMs: TIMEOUT_MS,
      validateOnly: false,
    });
    for (const result of results) {
      // An earlier attempt succeeded but its response was lost, for example when the controller failed.
      const isDone = result.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS && !existed(result);
      if (!isDone) throwIfFailed(result, result.topic);
    }
  });
  await withRetries(async () => {
    for (const created of (await cluster.metadata(names)).topics) {
      throwIfFailed({ ...created, errorMessage: null }, created.topic ?? "");
      for (const partition of created.partitions) leaderOf(created, partition);
    }
  });
}
