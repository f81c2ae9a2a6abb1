import { expect, test } from "vitest";
import { encodeBase64 } from "../../../base/base64.ts";
import { offset } from "../../../base/index.ts";
import { createWorld } from "../../../world/world.ts";
import { threeBrokers } from "../../../run/scenario.ts";
import { encodeRecordBatch, encodeRequest } from "../../../wire/index.ts";
import type { ClientRequest } from "../../../wire/index.ts";
import type { FlightView } from "../../model/network.ts";
import { Projector } from "../../project.ts";

/** Sends a request of version 13 to the leader of orders-0. Returns its messages, and its text in the inspector. */
function send(requestFor: (topicId: string) => ClientRequest) {
  const projector = new Projector();
  const { options, ...run } = threeBrokers(1);
  const advertisedAddresses = ["127.0.0.1:9092"];
  const world = createWorld(
    { ...run, options: { ...options, advertisedAddresses } },
    { onEvent: projector.onEvent },
  );
  world.runUntil(4_000_000);
  const { nodes, partitions } = projector.project(world);
  const node = nodes[partitions["orders-0"]!.leader!]!.id;
  const { topicId } = world.processes[node - 1]!.broker!.metadata.topics.get("orders")!;
  const header = { apiVersion: 13, correlationId: 1, clientId: "payments" };
  const frame = encodeBase64(encodeRequest(requestFor(topicId), header));
  expect(world.act({ kind: "connect", socket: 1, node, clientId: "payments" }).ok).toBe(true);
  expect(world.act({ kind: "send", socket: 1, frame }).ok).toBe(true);
  projector.inspect({ kind: "guest", clientId: "payments" });
  const seen = new Map<number, FlightView>();
  while (seen.size < 2 && world.nowUs < 4_200_000) {
    world.runUntil(world.nowUs + 500);
    for (const flight of projector.project(world).flights) {
      if (flight.from === "c21" || flight.to === "c21") seen.set(flight.id, flight);
    }
  }
  const inspected = projector.project(world).inspection!.received.map(({ text }) => text);
  return { flights: [...seen.values()], inspected };
}

const fetchOf = (topicId: string): ClientRequest => ({
  api: "fetch",
  replicaId: -1,
  replicaEpoch: -1,
  maxWaitMs: 0,
  minBytes: 1,
  maxBytes: 1_000,
  partitions: [
    {
      topic: "",
      topicId,
      partition: 0,
      fetchOffset: offset(0),
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
      maxBytes: 1_000,
    },
  ],
});

test("names the topic of a Produce request and response that have only its id", () => {
  const records = encodeRecordBatch({
    baseOffset: 0,
    leaderEpoch: -1,
    firstTimestampMs: 0,
    records: [{ key: null, value: Uint8Array.of(1) }],
  });
  const { flights, inspected } = send((topicId) => ({
    api: "produce",
    transactionalId: null,
    acks: 1,
    timeoutMs: 1_000,
    partitions: [{ topic: "", topicId, partition: 0, records }],
  }));
  expect(flights).toMatchObject([
    { title: "record for orders-0", topic: "orders" },
    { title: 'response "offset 0"', topic: "orders" },
  ]);
  expect(inspected).toEqual(["record for orders-0"]);
});

test("names the topic of a Fetch request that has only its id", () => {
  const { flights, inspected } = send(fetchOf);
  expect(flights[0]!.title).toBe("fetch of orders-0");
  expect(inspected).toEqual(["fetch of orders-0"]);
});

test("shows only the partition if the topic id is unknown", () => {
  const { inspected } = send((topicId) =>
    fetchOf(topicId.replace(/^./, (first) => (first === "a" ? "b" : "a"))),
  );
  expect(inspected).toEqual(["fetch of partition 0"]);
});
