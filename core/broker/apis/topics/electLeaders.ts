import { byTopic } from "../../../wire/byTopic.ts";
import { errorResponse } from "../../../wire/errorResponse.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { RequestOf } from "../../../wire/index.ts";
import type { Forwarded } from "../../../wire/interBroker.ts";
import type { BeginChange } from "../../console/changes.ts";
import { electLeader } from "../../console/partitionChanges.ts";
import type { Origin } from "../../outbox.ts";
import { startAll, topLevelError, withOutcomes } from "../changeOutcome.ts";
import { unlessRecreated } from "../forwarding/forwardedChange.ts";
import type { ApiContext } from "../apiContext.ts";

const ELECTION_TYPES = ["preferred", "unclean"] as const;

/** Elects leaders on request (KIP-460), and responds once they are committed. Runs only on the controller. */
export function electLeaders(
  { out, changes, state }: ApiContext,
  origin: Origin,
  request: Forwarded<RequestOf<"electLeaders">>,
): void {
  const { api, timeoutMs } = request;
  const type = ELECTION_TYPES[request.electionType];
  if (type === undefined)
    return out.respond(origin, errorResponse(request, ErrorCode.INVALID_REQUEST));
  const requested = request.partitions ?? byTopic([...state.metadata.partitions.values()]);
  const begins = requested.map(({ topic, partition }): BeginChange => {
    return unlessRecreated(request, topic, (metadata) =>
      electLeader(metadata, topic, partition, type),
    );
  });
  startAll(changes, begins, { timeoutMs }, (ends) => {
    const results = withOutcomes(requested, ends).map(([{ topic, partition }, outcome]) => ({
      topic,
      partition,
      ...outcome,
    }));
    const errorCode = topLevelError(results);
    if (request.partitions !== null) {
      return out.respond(origin, {
        api,
        errorCode,
        partitions: results,
        emptyTopics: request.emptyTopics,
      });
    }
    // A request for all partitions lists every topic, but only the partitions that needed an election.
    const partitions = results.filter((one) => one.errorCode !== ErrorCode.ELECTION_NOT_NEEDED);
    const listed = new Set(partitions.map(({ topic }) => topic));
    const emptyTopics = [...new Set(results.map(({ topic }) => topic))].flatMap((topic, index) => {
      return listed.has(topic) ? [] : [{ index, topic }];
    });
    out.respond(origin, { api, errorCode, partitions, emptyTopics });
  });
}
