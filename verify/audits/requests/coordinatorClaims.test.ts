import { afterEach, expect, test, vi } from "vitest";
import { encodeBase64 } from "../../../core/base/base64.ts";
import { GroupCoordinator } from "../../../core/broker/groups/groupCoordinator.ts";
import { heartbeat } from "../../../core/broker/groups/testing/groupRequests.ts";
import { OFFSETS_TOPIC } from "../../../core/broker/replicas/internalTopic.ts";
import { encodeRequest, ErrorCode } from "../../../core/wire/index.ts";
import { threeBrokers } from "../../../core/run/scenario.ts";
import { AuditedWorld } from "../auditedWorld.ts";
import { ledOfGroup } from "./coordinatorClaims.ts";

afterEach(() => void vi.restoreAllMocks());

/** Sends a heartbeat to the group's coordinator or to another broker, and returns the text of the violation. */
function problemAt(isCoordinator: boolean): string | undefined {
  const run = threeBrokers(1);
  const advertisedAddresses = ["n1:9092", "n2:9092", "n3:9092"];
  const options = { ...run.options, checkSpecifications: true, advertisedAddresses };
  const world = new AuditedWorld({ ...run, options });
  world.runUntil(4_000_000);
  const sizes = { partitionCount: 1, replicationFactor: 1, minInsyncReplicas: 1 };
  world.act({ kind: "createTopic", topic: OFFSETS_TOPIC, ...sizes });
  world.runUntil(5_500_000);
  const { node } = world.processes.find(
    ({ broker }) => (ledOfGroup(broker!, "g") !== undefined) === isCoordinator,
  )!;
  const header = { apiVersion: 3, correlationId: 1, clientId: "app" };
  const frame = encodeBase64(encodeRequest(heartbeat(1, "a"), header));
  world.act({ kind: "connect", socket: 1, node, clientId: "app" });
  world.act({ kind: "send", socket: 1, frame });
  world.runUntil(6_000_000);
  return world.violation?.text;
}

test("a broker that is not the coordinator may reject a request", () => {
  expect(problemAt(false)).toBeUndefined();
});

test.each([
  [false, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, /with success, although it did not lead/],
  [true, ErrorCode.NOT_COORDINATOR, /with NOT_COORDINATOR, although it leads/],
])("finds a broker that misjudges its role (coordinator: %s)", (isCoordinator, errorCode, text) => {
  vi.spyOn(GroupCoordinator.prototype, "shardOf").mockReturnValue(errorCode);
  expect(problemAt(isCoordinator)).toMatch(text);
});
