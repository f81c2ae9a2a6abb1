import { expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { Message } from "../../raft/index.ts";
import { DEFAULT_BROKER_CONFIG } from "../config.ts";
import type { BrokerContext } from "../context.ts";
import { Outbox } from "../outbox.ts";
import { GroupReads } from "./groupReads.ts";
import type { ReadValue } from "./metadataRead.ts";
import type { ReadyLoop } from "./readyLoop.ts";

/** A read on n1, which leads three nodes and has not applied the read index yet. */
function startRead() {
  const state = { appliedIndex: 4 };
  const readStates: object[] = [];
  let request: Uint8Array | null = null;
  const raft = {
    id: 1,
    term: 1,
    lead: 1,
    role: "leader",
    readIndex(context: Uint8Array) {
      request = context;
      return "ok";
    },
    pendingRead: () => request && { index: 5, confirmedBy: [1] },
  };
  const out = new Outbox(false, 0);
  const context: object = { config: DEFAULT_BROKER_CONFIG, clock: { nowUs: 0 }, state, out };
  const loop: object = { raft, assertAwake() {}, takeReadStates: () => readStates.splice(0) };
  const reads = new GroupReads(
    context as BrokerContext,
    loop as ReadyLoop,
    () => () => state as ReadValue,
  );
  reads.start("readIndex");
  const respond = (from: number): void => {
    if (request !== null && raft.role === "leader")
      readStates.push({ index: 5, requestContext: request });
    request = null;
    reads.messageHandled({ type: "MsgHeartbeatResp", from: nodeId(from) } as Message);
    reads.run();
  };
  return { reads, raft, state, respond };
}

test("a heartbeat response after the quorum does not count as a confirmation", () => {
  const { reads, respond } = startRead();
  respond(2);
  expect(reads.last).toMatchObject({ state: "applying", confirmedBy: [1, 2] });
  respond(3);
  expect(reads.last).toMatchObject({ state: "applying", confirmedBy: [1, 2] });
});

test("a heartbeat response that deposes the leader does not count as a confirmation", () => {
  const { reads, raft, respond } = startRead();
  Object.assign(raft, { term: 2, lead: 0, role: "follower" });
  respond(2);
  expect(reads.last).toMatchObject({ failure: "leaderChanged", confirmedBy: [1] });
});

test("a confirmed read outlasts its leader, and is served once its index is applied", () => {
  const { reads, raft, state, respond } = startRead();
  respond(2);
  Object.assign(raft, { term: 2, lead: 3, role: "follower" });
  reads.run();
  expect(reads.last).toMatchObject({ state: "applying" });
  state.appliedIndex = 5;
  reads.run();
  expect(reads.last).toMatchObject({ state: "served", appliedIndex: 5 });
});
