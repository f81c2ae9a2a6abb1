import { afterEach, expect, test, vi } from "vitest";
import { scaled } from "../../../base/testScale.contract.ts";
import { BrokerCalls } from "../../../broker/transactions/brokerCalls.ts";
import { MarkerSender } from "../../../broker/transactions/markerSender.ts";
import { TransactionCoordinator } from "../../../broker/transactions/transactionCoordinator.ts";
import { TransactionShard } from "../../../broker/transactions/transactionShard.ts";
import { splitChance } from "../../chance.ts";
import { wrongComponent } from "./componentFutures.ts";

afterEach(() => void vi.restoreAllMocks());

function firstFailure(futureCount: number): string | null {
  const chance = splitChance(1, "components", 0, 0);
  let wrong: string | null = null;
  for (let left = futureCount; left > 0 && wrong === null; left--) wrong = wrongComponent(chance);
  return wrong;
}

test("the shipped components pass", () => {
  expect(firstFailure(scaled(20))).toBeNull();
});

test.each<[RegExp, () => { mockImplementation(replacement: () => never): unknown }]>([
  [/^not send the marker/, () => vi.spyOn(BrokerCalls.prototype, "tick")],
  [/needlessly|as a zombie/, () => vi.spyOn(MarkerSender.prototype, "stop")],
  [/^hold request/, () => vi.spyOn(TransactionCoordinator.prototype, "resumeAll")],
  [/^have \d+ records/, () => vi.spyOn(TransactionShard.prototype, "expire")],
])("a broken component fails with %s", (text, spy) => {
  spy().mockImplementation(() => undefined as never);
  expect(firstFailure(20)).toMatch(text);
});
