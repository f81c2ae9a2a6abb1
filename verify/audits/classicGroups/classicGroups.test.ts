import { afterEach, expect, test, vi } from "vitest";
import { encodeBase64 } from "../../../core/base/base64.ts";
import { ShardLog } from "../../../core/broker/coordinator/shardLog.ts";
import { Group } from "../../../core/broker/groups/group.ts";
import { GroupMembers } from "../../../core/broker/groups/groupMembers.ts";
import { OffsetExpiry } from "../../../core/broker/groups/offsetExpiry.ts";
import { commit, heartbeat } from "../../../core/broker/groups/testing/groupRequests.ts";
import { join, sync } from "../../../core/broker/groups/testing/testCoordinators.ts";
import { encodeRequest, ErrorCode } from "../../../core/wire/index.ts";
import type { ClientRequest } from "../../../core/wire/index.ts";
import { DEFAULT_RUN_OPTIONS } from "../../../core/machines/options/runOptions.ts";
import { AuditedWorld } from "../auditedWorld.ts";
import {
  COORDINATORS_MATCH_LOGS,
  GROUP_PROTOCOL,
  OFFSETS_KEPT,
  REQUESTS_ANSWERED,
} from "../../../core/invariants/rules.ts";

const SIZES = { partitionCount: 1, replicationFactor: 1, minInsyncReplicas: 1 };
const DAY_MS = 86_400_000;

afterEach(() => void vi.restoreAllMocks());

/** Starts one broker with an offsets topic. */
function start() {
  const options = {
    ...DEFAULT_RUN_OPTIONS,
    nodeCount: 1,
    standalone: true,
    checkProgress: true,
    checkSpecifications: true,
    groupInitialRebalanceDelayMs: 0,
    groupForcedSessionTimeoutMs: 1_050,
    offsetsCommitTimeoutUs: 200_000,
    advertisedAddresses: ["n1:9092"],
  };
  const world = new AuditedWorld({ seed: 1, options, actions: [] });
  const wait = (ms: number): void => world.runUntil(world.nowUs + ms * 1_000);
  let socket = 0;
  const send = (request: ClientRequest, apiVersion = 3): void => {
    const frame = encodeRequest(request, { apiVersion, correlationId: 1, clientId: "app" });
    world.act({ kind: "connect", socket: ++socket, node: 1, clientId: "app" });
    world.act({ kind: "send", socket, frame: encodeBase64(frame) });
    wait(200);
  };
  for (const topic of ["orders", "__consumer_offsets"])
    world.act({ kind: "createTopic", topic, ...SIZES });
  wait(1_000);
  return { world, wait, send };
}

/** A member joins, commits an offset and falls silent, and then the offset expires. */
function play(): AuditedWorld {
  const { world, wait, send } = start();
  send(join());
  const [memberId = ""] = world.processes[0]!.broker!.groups[0]?.members.keys() ?? [];
  send(sync(1, memberId));
  send(heartbeat(0, memberId));
  send({ ...commit([7]), generationId: 1, memberId });
  wait(1_500);
  for (const ms of [4 * DAY_MS, 4 * DAY_MS]) {
    world.act({ kind: "advanceTime", ms });
    wait(200);
  }
  return world;
}

test("a correct coordinator passes, and deletes the group in the end", () => {
  const world = play();
  expect(world.violation).toBeNull();
  expect(world.processes[0]!.broker!.groups).toEqual([]);
});

test("sessions that end in the same tick may end in any order", () => {
  const { world, send } = start();
  const joinAs = (groupInstanceId: string, rebalanceTimeoutMs: number): void =>
    send(join("", { groupInstanceId, rebalanceTimeoutMs }), 5);
  joinAs("a", 9_000);
  joinAs("b", 5_000);
  joinAs("c", 2_000);
  // The restart of "a" forms a generation, in which the coordinator lists that member last.
  joinAs("a", 9_000);
  const group = world.processes[0]!.broker!.groups[0]!;
  const [, memberId = ""] = group.members.keys();
  for (let left = 7; left > 0; left--) send(heartbeat(group.generation, memberId));
  expect(world.violation).toBeNull();
  expect([...group.members.keys()]).toEqual([memberId]);
});

test.each([
  {
    bug: "accepts a stale generation",
    plant: () => vi.spyOn(Group.prototype, "heartbeat").mockReturnValue(ErrorCode.NONE),
    rule: GROUP_PROTOCOL,
    text: /responded to Heartbeat with success instead of ILLEGAL_GENERATION/,
  },
  {
    bug: "withholds the members from the leader",
    plant: () => vi.spyOn(GroupMembers.prototype, "metadataFor").mockReturnValue([]),
    rule: GROUP_PROTOCOL,
    text: /responded to JoinGroup with nothing instead of .* as members\.app-/,
  },
  {
    bug: "never ends a session",
    plant: () => vi.spyOn(Group.prototype, "expire").mockReturnValue(),
    rule: GROUP_PROTOCOL,
    text: /has .* instead of nothing as members\.app-/,
  },
  {
    bug: "never deletes an offset",
    plant: () => vi.spyOn(OffsetExpiry.prototype, "apply").mockReturnValue(),
    rule: OFFSETS_KEPT,
    text: /keeps the offset of orders-0 after its expiry/,
  },
  {
    bug: "deletes the offsets of an empty group at once",
    plant: () =>
      vi
        .spyOn(OffsetExpiry.prototype, "apply")
        .mockImplementation((_, { isUnused, offsetStore }) => {
          if (isUnused) offsetStore.committed.clear();
        }),
    rule: OFFSETS_KEPT,
    text: /deleted the offset of orders-0 \d+ ms before its expiry/,
  },
  {
    bug: "responds before its record is committed",
    plant: () =>
      vi
        .spyOn(ShardLog.prototype, "track")
        .mockImplementation((_, { complete }) => complete?.(ErrorCode.NONE)),
    rule: COORDINATORS_MATCH_LOGS,
    text: /responded to SyncGroup with success, although offset 0 is not committed/,
  },
  {
    bug: "forgets to respond to a commit",
    plant: () => {
      const track = Reflect.get(ShardLog.prototype, "track");
      vi.spyOn(ShardLog.prototype, "track").mockImplementation(function (
        this: ShardLog,
        at,
        waiter,
      ) {
        track.call(this, at, at === 1 ? { ...waiter, complete: undefined } : waiter);
      });
    },
    rule: REQUESTS_ANSWERED,
    text: /has not responded to a request of type OffsetCommit/,
  },
])("finds a coordinator that $bug", ({ plant, rule, text }) => {
  plant();
  const { violation } = play();
  expect(violation?.text).toMatch(text);
  expect(violation?.rule).toBe(rule.name);
});
