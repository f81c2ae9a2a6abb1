import { describe, expect, test } from "vitest";
import type { ActionBody } from "./actions.ts";
import { testNetwork } from "../machines/network/testing/testNetwork.ts";

const LINK = {
  kind: "setLink",
  from: 1,
  to: 2,
  bothWays: false,
  isCut: true,
  lossPercent: 0,
  extraLatencyUs: 0,
} as const;
const NETWORK = {
  kind: "setNetwork",
  latencyMinUs: 10,
  latencyMaxUs: 20,
  lossPercent: 5,
} as const;
const LOSS = "The loss rate must be an integer from 0 to 100 percent.";
const LATENCY = "The latency must be between 2 microseconds and 10 seconds.";
const EXTRA = "A link's extra latency must be between 0 and 10 seconds.";
const DELAY = "The delay must be between 1 microsecond and 10 seconds.";

/** Message 1 is between brokers, message 2 closes a client connection, and message 3 has already arrived. */
function setUp() {
  const net = testNetwork();
  net.send(net.n1, net.n2);
  net.sendOn(1, net.c1, net.n1);
  net.sendOn(2, net.c1, net.n1);
  net.act({ kind: "holdMessage", message: 1 });
  net.act({ kind: "holdMessage", message: 2 });
  net.runUntil(1_000_000);
  net.act({ kind: "releaseMessage", message: 1 });
  net.act({ kind: "releaseMessage", message: 2 });
  return net;
}

describe("valid actions are accepted", () => {
  test.each<ActionBody>([
    { kind: "cut", nodes: [1, 3] },
    LINK,
    { ...LINK, lossPercent: 100, extraLatencyUs: 10_000_000 },
    NETWORK,
    { ...NETWORK, latencyMinUs: 2, latencyMaxUs: 2 },
    { kind: "dropMessage", message: 1 },
    { kind: "holdMessage", message: 1 },
    { kind: "holdMessage", message: 2 },
    { kind: "duplicateMessage", message: 1 },
    { kind: "delayMessage", message: 2, byUs: 1 },
    { kind: "delayMessage", message: 1, byUs: 10_000_000 },
  ])("%j", (action) => {
    expect(setUp().refusal(action)).toBeNull();
  });
});

describe("invalid actions are rejected with a reason", () => {
  test.each<[ActionBody, string]>([
    [{ kind: "cut", nodes: [4] }, "There is no n4; the brokers are n1 to n3."],
    [{ kind: "cut", nodes: [1, 1] }, "A network partition cannot list the same node twice."],
    [{ kind: "cut", nodes: [1, 2, 3] }, "A network partition needs brokers on both sides."],
    [{ kind: "heal" }, "There is no network partition to heal."],
    [{ kind: "heal", nodes: [9] }, "There is no n9; the brokers are n1 to n3."],
    [{ ...LINK, to: 4 }, "There is no n4; the brokers are n1 to n3."],
    [{ ...LINK, from: 0 }, "There is no n0; the brokers are n1 to n3."],
    [{ ...LINK, from: 2 }, "A link needs two different brokers, but both ends are n2."],
    [{ ...LINK, lossPercent: 101 }, LOSS],
    [{ ...LINK, lossPercent: 0.5 }, LOSS],
    [{ ...LINK, extraLatencyUs: -1 }, EXTRA],
    [{ ...LINK, extraLatencyUs: 10_000_001 }, EXTRA],
    [{ ...LINK, isCut: false }, "The link from n1 to n2 already has these settings."],
    [{ ...NETWORK, latencyMinUs: 1 }, LATENCY],
    [{ ...NETWORK, latencyMaxUs: 10_000_001 }, LATENCY],
    [{ ...NETWORK, latencyMinUs: 21 }, "The minimum latency must not exceed the maximum."],
    [{ ...NETWORK, lossPercent: Number.NaN }, LOSS],
    [
      { ...NETWORK, latencyMinUs: 25_000, latencyMaxUs: 60_000, lossPercent: 0 },
      "The network already has these settings.",
    ],
    [{ kind: "dropMessage", message: 4 }, "There is no message 4."],
    [{ kind: "holdMessage", message: 0 }, "There is no message 0."],
    [{ kind: "holdMessage", message: 1.5 }, "There is no message 1.5."],
    [{ kind: "holdMessage", message: 3 }, "Message 3 is no longer in flight."],
    [{ kind: "releaseMessage", message: 1 }, "Message 1 is not held."],
    [{ kind: "delayMessage", message: 1, byUs: 0 }, DELAY],
    [{ kind: "delayMessage", message: 1, byUs: 10_000_001 }, DELAY],
    [
      { kind: "dropMessage", message: 2 },
      "A connection close cannot be dropped, because the other end always detects it.",
    ],
    [
      { kind: "duplicateMessage", message: 2 },
      "Only messages between brokers can be duplicated. Client connections deliver exactly once.",
    ],
  ])("%j: %s", (action, sentence) => {
    expect(setUp().refusal(action)).toBe(sentence);
  });

  test("rejects repeated actions", () => {
    const { act, refusal } = setUp();
    act({ kind: "cut", nodes: [2] });
    expect(refusal({ kind: "cut", nodes: [2] })).toBe("n2 is already isolated.");
    expect(refusal({ kind: "heal", nodes: [1, 3] })).toBe("n1 and n3 are not isolated.");
    act(LINK);
    expect(refusal(LINK)).toBe("The link from n1 to n2 already has these settings.");
    expect(refusal({ ...LINK, bothWays: true })).toBeNull();
    act(NETWORK);
    expect(refusal(NETWORK)).toBe("The network already has these settings.");
    act({ kind: "holdMessage", message: 1 });
    expect(refusal({ kind: "holdMessage", message: 1 })).toBe("Message 1 is already held.");
  });

  test("rejects actions on a message that is waiting behind an earlier one", () => {
    const { act, c1, n1, refusal, runUntil, sendOn } = setUp();
    act({ kind: "holdMessage", message: 2 });
    const { id: message } = sendOn(1, c1, n1);
    runUntil(2_000_000);
    for (const kind of ["holdMessage", "releaseMessage"] as const) {
      expect(refusal({ kind, message })).toBe(
        `Message ${message} is waiting behind an earlier message on its connection.`,
      );
    }
  });
});
