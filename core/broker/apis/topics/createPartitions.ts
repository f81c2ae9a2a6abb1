import { required } from "../../../base/assert.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { CreatePartitionsRequest } from "../../../wire/index.ts";
import type { Forwarded } from "../../../wire/interBroker.ts";
import type { BeginChange } from "../../console/changes.ts";
import {
  createPartitions as addPartitions,
  rejectTooManyPartitions,
} from "../../console/topicChanges.ts";
import { PARTITIONS_MAX } from "../../controller/creatableTopic.ts";
import { repeatedName, splitRepeated } from "../../controller/repeated.ts";
import type { Origin } from "../../outbox.ts";
import { startAll, validated, withOutcomes } from "../changeOutcome.ts";
import { unlessRecreated } from "../forwarding/forwardedChange.ts";
import type { ApiContext } from "../apiContext.ts";

/** Adds partitions to topics, and responds once they have leaders. Runs only on the controller. */
export function createPartitions(
  { out, changes }: ApiContext,
  origin: Origin,
  request: Forwarded<CreatePartitionsRequest>,
): void {
  const { api, timeoutMs, validateOnly } = request;
  const { single, repeated } = splitRepeated(request.topics, ({ topic }) => topic);
  let addedCount = 0;
  const begins = single.map(({ topic, count, assignments }): BeginChange => {
    return unlessRecreated(request, topic, (metadata) => {
      const assignment = assignments?.map(({ brokerIds }) => brokerIds) ?? null;
      const change = addPartitions(metadata, topic, count, assignment);
      if (change(metadata).kind === "rejected") return change;
      const known = required(metadata.topics.get(topic), "A topic that can grow must exist.");
      addedCount += count - known.partitionCount;
      if (addedCount > PARTITIONS_MAX) return rejectTooManyPartitions;
      return validateOnly ? validated(change) : change;
    });
  });
  const rejected = repeated.map(({ topic }) => {
    return { topic, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: repeatedName(topic) };
  });
  startAll(changes, begins, { timeoutMs }, (ends) => {
    const results = withOutcomes(single, ends).map(([{ topic }, outcome]) => ({
      topic,
      ...outcome,
    }));
    out.respond(origin, { api, topics: [...rejected, ...results] });
  });
}
