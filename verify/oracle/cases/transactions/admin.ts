/** The requests of `kafka-transactions`, and the state topic. */
import type { Struct } from "../../protocol/codec.ts";
import { QUIET, versions } from "../../steps/groups.ts";
import { send, settle, sleep } from "../../steps/steps.ts";
import type { CaseContext, Cases, Step } from "../../steps/steps.ts";
import { batch, metadata, produce } from "../../steps/topics.ts";
import { Producer, started } from "../../steps/transactions.ts";

const STATE_TOPIC = "__transaction_state";
const x = new Producer(2);

/** Records what the coordinator of $x lists about it. */
function list(filters: Struct = {}, version = 2): Step {
  const show = (response: Struct, { resolve }: CaseContext): Struct => ({
    ...response,
    transactionStates: response["transactionStates"].filter(
      ({ transactionalId }: Struct) => transactionalId === resolve("$x"),
    ),
  });
  const until = ({ errorCode }: Struct): boolean => errorCode !== "COORDINATOR_LOAD_IN_PROGRESS";
  return send("ListTransactions", version, filters, { to: x.coordinator, until, show });
}

export default {
  "describe-unknown": x.describe(),
  "describe-wrong-broker": x.describe({ to: "non-transaction-coordinator:$x" }),
  "describe-twice": [x.init(), x.describe({ fields: { transactionalIds: ["$x", "$x"] } })],
  "list-each-state": started(2, (p) => [
    list(),
    p.write(),
    versions(0, 2).map((version) => list({}, version)),
    p.end("commit"),
    list(),
    p.transact("abort"),
    list(),
  ]),
  "list-by-state": started(2, (p) => [
    p.write(),
    [["Ongoing"], ["Empty", "Dead", "PrepareEpochFence"], ["Open"], ["Open", "Ongoing"]].map(
      (stateFilters) => list({ stateFilters }),
    ),
  ]),
  "list-by-producer": [
    x.init(),
    list({ producerIdFilters: [x.producerId, -5] }),
    list({ producerIdFilters: [-5] }),
  ],
  "list-by-duration": started(2, (p) => [
    list({ durationFilter: 600_000 }),
    p.write(),
    sleep(200),
    [0, 600_000].map((durationFilter) => list({ durationFilter })),
  ]),
  "list-by-pattern": [
    x.init(),
    ["$x", ".*-x", "x", ""].map((transactionalIdPattern) => list({ transactionalIdPattern })),
  ],
  "list-by-invalid-pattern": [
    x.init(),
    ["(", "(?=a)"].map((transactionalIdPattern) => list({ transactionalIdPattern })),
  ],
  "state-topic": [
    x.init(),
    settle,
    metadata(STATE_TOPIC, {
      show: ({ topics: [{ errorCode, isInternal }] }) => ({ errorCode, isInternal }),
    }),
    send(
      "DescribeConfigs",
      4,
      {
        resources: [
          { resourceType: 2, resourceName: STATE_TOPIC, configurationKeys: ["cleanup.policy"] },
        ],
      },
      { show: ({ results }) => results[0].configs[0].value },
    ),
    produce(STATE_TOPIC, batch(1), { to: `leader:${STATE_TOPIC}`, ...QUIET }),
  ],
} satisfies Cases;
