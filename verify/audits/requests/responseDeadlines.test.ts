import { expect, test } from "vitest";
import { encodeBase64 } from "../../../core/base/base64.ts";
import { ConfigOperation, ConfigResourceType, encodeRequest } from "../../../core/wire/index.ts";
import { threeBrokers } from "../../../core/run/scenario.ts";
import { AuditedWorld } from "../auditedWorld.ts";

test("a broker whose disk is full may hold a change of configs until its timeout", () => {
  const run = threeBrokers(1);
  const checks = { checkProgress: true, checkSpecifications: true, replicaLagTimeMaxUs: 700_000 };
  const advertisedAddresses = ["n1:9092", "n2:9092", "n3:9092"];
  let respondedAtUs = 0;
  const world: AuditedWorld = new AuditedWorld(
    { ...run, options: { ...run.options, ...checks, advertisedAddresses } },
    { onSocketAnswer: () => void (respondedAtUs = world.nowUs) },
  );
  world.runUntil(4_000_000);
  const { node } = world.processes.find(({ broker }) => broker?.raft?.role === "follower")!;
  const configs = [
    { name: "max.message.bytes", configOperation: ConfigOperation.SET, value: "3000" },
  ];
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: "orders", configs }];
  const request = { api: "incrementalAlterConfigs", resources, validateOnly: false } as const;
  const frame = encodeRequest(request, { apiVersion: 1, correlationId: 1, clientId: "admin" });
  world.act({ kind: "diskFault", node, fault: "full", on: true });
  world.act({ kind: "connect", socket: 1, node, clientId: "admin" });
  world.act({ kind: "send", socket: 1, frame: encodeBase64(frame) });
  world.runUntil(25_000_000);
  expect(world.violation).toBeNull();
  expect(respondedAtUs).toBeGreaterThan(19_000_000);
});
