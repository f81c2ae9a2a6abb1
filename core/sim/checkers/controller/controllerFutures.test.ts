import { afterEach, expect, test, vi } from "vitest";
import { scaled } from "../../../base/testScale.contract.ts";
import { Generations } from "../../../broker/consensus/generations.ts";
import { MetadataState } from "../../../broker/consensus/metadataState.ts";
import { BrokerLifecycle } from "../../../broker/controller/brokerLifecycle.ts";
import { Controller } from "../../../broker/controller/controller.ts";
import { Members } from "../../../broker/controller/members.ts";
import { splitChance } from "../../chance.ts";
import { playController } from "./controllerFutures.ts";

afterEach(() => void vi.restoreAllMocks());

function firstFailure(futureCount: number): string | undefined {
  for (let seed = 0; seed < futureCount; seed++) {
    const breach = playController(splitChance(seed, "controller", 0, 0));
    if (breach !== null) return breach.text;
  }
  return undefined;
}

test("the shipped controller passes", () => {
  expect(firstFailure(scaled(10))).toBeUndefined();
});

test.each<[string, () => { mockImplementation(replacement: () => never): unknown }]>([
  ["has not proposed to fence", () => vi.spyOn(Controller.prototype, "tick")],
  ["with the Raft role", () => vi.spyOn(Members.prototype, "run")],
  ["the heartbeat of", () => vi.spyOn(BrokerLifecycle.prototype, "sendHeartbeat")],
  ["message from disk", () => vi.spyOn(Generations.prototype, "isStale")],
  ["outdated", () => vi.spyOn(MetadataState.prototype, "restore")],
])('a broken controller fails with "%s"', (text, spy) => {
  spy().mockImplementation(() => undefined as never);
  expect(firstFailure(100)).toContain(text);
});
