import { afterEach, expect, test, vi } from "vitest";
import { InternalLog } from "../../../core/broker/apis/internalLog.ts";
import { OffsetsLog } from "../../../core/broker/apis/offsetsLog.ts";
import { BrokerCalls } from "../../../core/broker/transactions/brokerCalls.ts";
import { explorerOf } from "./profiles.ts";

afterEach(() => void vi.restoreAllMocks());

/** Six ticks of the profile are 3 s. */
function giveUpOnCallsAfter3s(): void {
  const call = Reflect.get(BrokerCalls.prototype, "call");
  const tick = Reflect.get(BrokerCalls.prototype, "tick");
  let waiting: { calls: BrokerCalls; ticks: number; end: (response: null) => void }[] = [];
  vi.spyOn(BrokerCalls.prototype, "call").mockImplementation(function (
    this: BrokerCalls,
    to,
    request,
    done,
  ) {
    let isOver = false;
    const end: typeof done = (response) => {
      if (!isOver) done(response);
      isOver = true;
    };
    waiting.push({ calls: this, ticks: 6, end });
    call.call(this, to, request, end);
  });
  vi.spyOn(BrokerCalls.prototype, "tick").mockImplementation(function (this: BrokerCalls) {
    for (const one of waiting)
      if (one.calls === this && --one.ticks === 0) this.defer(() => one.end(null));
    waiting = waiting.filter(({ ticks }) => ticks > 0);
    tick.call(this);
  });
}

const giveUpOnWritesAfter5s = (log: InternalLog) => (): void =>
  void vi.spyOn(log, "writeTimeoutUs", "get").mockReturnValue(5_000_000);

test.each([
  ["markers", giveUpOnCallsAfter3s, /has stayed in Prepare/],
  ["a group's records", giveUpOnWritesAfter5s(OffsetsLog.prototype), /has had no assignment/],
  [
    "a transaction's records",
    giveUpOnWritesAfter5s(InternalLog.prototype),
    /has had no producer ID/,
  ],
])("the slow profile finds a fixed timeout for %s", (_, breakBroker, text) => {
  breakBroker();
  const explorer = explorerOf({
    profile: "slow",
    seed: 1,
    // The specifications would report an early timeout before it stalls a client.
    options: { syncMinUs: 5_500, syncMaxUs: 6_000, checkSpecifications: false },
  });
  let finding = explorer.next();
  while (finding === null && explorer.runs < 400) finding = explorer.next();
  expect(finding?.verdict).toMatchObject({ kind: "liveness", text: expect.stringMatching(text) });
});
