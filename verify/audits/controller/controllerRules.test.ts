import { afterEach, expect, test, vi } from "vitest";
import { nodeId } from "../../../core/base/ids.ts";
import { Controller } from "../../../core/broker/controller/controller.ts";
import { Placement } from "../../../core/broker/controller/placement.ts";
import { Topics } from "../../../core/broker/controller/topics.ts";
import { ErrorCode, NO_TOPIC_ID } from "../../../core/wire/index.ts";
import type { ActionBody } from "../../../core/actions/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../../../core/machines/options/runOptions.ts";
import { AuditedWorld } from "../auditedWorld.ts";

const CREATE = {
  kind: "createTopic",
  topic: "orders",
  partitionCount: 2,
  replicationFactor: 1,
  minInsyncReplicas: 1,
} as const;

afterEach(() => void vi.restoreAllMocks());

/** Three registered brokers, of which n1 is the controller. */
function cluster(): AuditedWorld {
  const options = {
    ...DEFAULT_RUN_OPTIONS,
    checkProgress: true,
    checkSpecifications: true,
  };
  const world = new AuditedWorld({ seed: 1, options, actions: [] }, { keepRecent: false });
  play(world, 1.2, { kind: "timeOut", node: 1 });
  return world;
}

/** Returns the violation as "Invariant: text", or null. */
function play(world: AuditedWorld, seconds: number, action?: ActionBody): string | null {
  if (action !== undefined) expect(world.act(action)).toEqual({ ok: true });
  world.runUntil(world.nowUs + seconds * 1_000_000);
  return world.violation && `${world.violation.rule}: ${world.violation.text}`;
}

test("a broker that shuts down is fenced before its session expires", () => {
  const world = cluster();
  expect(play(world, 0.5, { kind: "handOver", node: 2 })).toBeNull();
  expect(world.processes[0]!.broker!.metadata.nodes.get(nodeId(2))?.isFenced).toBe(true);
});

test("the controller must not fence a broker whose heartbeats it receives", () => {
  const world = cluster();
  vi.spyOn(Controller.prototype, "heartbeatReceived").mockReturnValue(ErrorCode.NONE);
  expect(play(world, 2)).toMatch(
    /^Brokers join and leave safely: n1 proposed to fence n\d only 0\.\d+ s into its session/,
  );
});

test("the controller must fence a broker whose session has expired", () => {
  const world = cluster();
  vi.spyOn(Controller.prototype, "tick").mockReturnValue();
  expect(play(world, 2, { kind: "kill", node: 3 })).toBe(
    "Brokers join and leave safely: n1 has not proposed to fence n3, whose session has ended.",
  );
});

test("the controller must spread the leaders of a new topic", () => {
  const world = cluster();
  vi.spyOn(Placement.prototype, "place").mockReturnValue([[nodeId(1)], [nodeId(1)]]);
  expect(play(world, 1, CREATE)).toMatch(
    /^Assignments and elections are valid: n1 proposed for orders-1 the replicas n1, out of turn/,
  );
});

test("the controller must start a topic on a broker with the least load", () => {
  const world = cluster();
  vi.spyOn(Placement.prototype, "place").mockReturnValue([[nodeId(1)]]);
  expect(play(world, 0.5, { ...CREATE, partitionCount: 1 })).toBeNull();
  expect(play(world, 0.5, { ...CREATE, partitionCount: 1, topic: "bills" })).toContain(
    "proposed for bills-0 the replicas n1, although it is the turn of n2 to lead",
  );
});

test.each([
  [ErrorCode.NONE, "NONE, although the metadata does not have its effect"],
  [ErrorCode.INVALID_CONFIG, "INVALID_CONFIG, although the request is valid"],
  [ErrorCode.REQUEST_TIMED_OUT, "REQUEST_TIMED_OUT, although only 0"],
])(
  "the controller must not respond with error code %i to a creation at once",
  (errorCode, text) => {
    const world = cluster();
    const result = { topic: "orders", topicId: NO_TOPIC_ID, errorCode, errorMessage: "" };
    vi.spyOn(Topics.prototype, "create").mockImplementation((_, ended) => ended([result]));
    expect(play(world, 1, CREATE)).toContain(
      `Admin responses match the metadata: n1 responded to createTopics for orders with ${text}`,
    );
  },
);
