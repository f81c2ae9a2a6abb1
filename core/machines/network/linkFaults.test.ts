import { describe, expect, test } from "vitest";
import { DEFAULT_RUN_OPTIONS } from "../options/runOptions.ts";
import type { ActionBody, ActionOf } from "../../actions/actions.ts";
import { testNetwork } from "./testing/testNetwork.ts";

const CUT_N1: ActionBody = { kind: "cut", nodes: [1] };

function link(changes: Partial<ActionOf<"setLink">>): ActionOf<"setLink"> {
  return {
    kind: "setLink",
    from: 1,
    to: 2,
    bothWays: false,
    isCut: false,
    lossPercent: 0,
    extraLatencyUs: 0,
    ...changes,
  };
}

describe("a network partition", () => {
  test("drops messages at the midpoint of the link, in both directions", () => {
    const { network, act, log, n1, n2, send, runUntil } = testNetwork();
    act(CUT_N1);
    const there = send(n1, n2);
    const back = send(n2, n1);
    runUntil(200_000);
    expect(there.lostAtUs).toBe(Math.floor(there.arrivesAtUs / 2));
    expect(back.lostAtUs).toBe(Math.floor(back.arrivesAtUs / 2));
    expect(log.map(({ outcome }) => outcome)).toEqual(["cut", "cut"]);
    expect(network.inFlight.size).toBe(0);
  });

  test("drops only messages that have not yet passed the midpoint", () => {
    const early = testNetwork();
    const lost = early.send(early.n1, early.n2);
    early.runUntil(Math.floor(lost.arrivesAtUs / 2) - 1);
    early.act(CUT_N1);
    early.runUntil(200_000);
    expect(lost.lostAtUs).toBe(Math.floor(lost.arrivesAtUs / 2));

    const late = testNetwork();
    const kept = late.send(late.n1, late.n2);
    late.runUntil(Math.floor(kept.arrivesAtUs / 2));
    late.act(CUT_N1);
    late.runUntil(200_000);
    expect(kept.lostAtUs).toBeNull();
    expect(late.log).toEqual([{ id: kept.id, outcome: "arrived", atUs: kept.arrivesAtUs }]);
  });

  test("does not drop a message if the partition heals before the message reaches the midpoint", () => {
    const { networkFaults, act, log, n1, n2, send, runUntil } = testNetwork();
    act({ kind: "cut", nodes: [2] });
    const flight = send(n1, n2);
    runUntil(1_000);
    act({ kind: "heal", nodes: [2] });
    runUntil(200_000);
    expect(log).toEqual([{ id: flight.id, outcome: "arrived", atUs: flight.arrivesAtUs }]);
    expect(networkFaults.cuts).toEqual([]);
  });

  test("does not affect clients, or nodes on the same side", () => {
    const { networkFaults, act, log, n1, n2, n3, c1, send, runUntil } = testNetwork();
    act({ kind: "cut", nodes: [2, 1] });
    expect(networkFaults.cuts).toEqual([{ nodes: [1, 2], sinceUs: 0 }]);
    const [same, across, client] = [send(n1, n2), send(n1, n3), send(c1, n1)];
    runUntil(200_000);
    const outcomes = new Map(log.map(({ id, outcome }) => [id, outcome]));
    expect(outcomes.get(same.id)).toBe("arrived");
    expect(outcomes.get(across.id)).toBe("cut");
    expect(outcomes.get(client.id)).toBe("arrived");
  });

  test("can be healed for individual nodes", () => {
    const { networkFaults, act } = testNetwork();
    act({ kind: "cut", nodes: [1, 2] });
    act({ kind: "cut", nodes: [3] });
    act({ kind: "heal", nodes: [2] });
    expect(networkFaults.cuts.map(({ nodes }) => nodes)).toEqual([[1], [3]]);
    act({ kind: "heal" });
    expect(networkFaults.cuts).toEqual([]);
  });
});

describe("a link", () => {
  test("can be cut in one direction only", () => {
    const { networkFaults, act, log, n1, n2, send, runUntil } = testNetwork();
    act(link({ isCut: true }));
    const there = send(n1, n2);
    const back = send(n2, n1);
    runUntil(200_000);
    expect(log.find(({ id }) => id === there.id)?.outcome).toBe("cut");
    expect(there.lostAtUs).toBe(Math.floor(there.arrivesAtUs / 2));
    expect(log.find(({ id }) => id === back.id)?.outcome).toBe("arrived");
    expect(networkFaults.links).toMatchObject([{ from: 1, to: 2, isCut: true }]);
  });

  test("has a separate fault in each direction, which is cleared by setting its values to zero", () => {
    const { networkFaults, act, refusal } = testNetwork();
    act(link({ from: 3, to: 1, bothWays: true, extraLatencyUs: 5 }));
    expect(networkFaults.links.map(({ from, to }) => [from, to])).toEqual([
      [1, 3],
      [3, 1],
    ]);
    act(link({ from: 1, to: 3 }));
    expect(networkFaults.links.map(({ from, to }) => [from, to])).toEqual([[3, 1]]);
    expect(refusal(link({ from: 1, to: 3 }))).toContain("already has these settings");
  });

  test("keeps its fault when a network partition is healed", () => {
    const { networkFaults, act, log, n1, n2, send, runUntil } = testNetwork();
    act(link({ isCut: true }));
    act(CUT_N1);
    act({ kind: "heal" });
    expect(networkFaults.links).toHaveLength(1);
    send(n1, n2);
    runUntil(200_000);
    expect(log).toMatchObject([{ outcome: "cut" }]);
  });

  test("adds latency without changing the random stream", () => {
    const [plain, slow] = [testNetwork(), testNetwork()];
    slow.act(link({ extraLatencyUs: 70_000 }));
    const [fast, late] = [plain.send(plain.n1, plain.n2), slow.send(slow.n1, slow.n2)];
    expect(late.arrivesAtUs).toBe(fast.arrivesAtUs + 70_000);
    expect(slow.send(slow.n2, slow.n1).arrivesAtUs).toBe(
      plain.send(plain.n2, plain.n1).arrivesAtUs,
    );
  });

  test("drops the given percentage of messages at the midpoint, without changing latencies", () => {
    const [plain, lossy] = [testNetwork(), testNetwork()];
    lossy.act(link({ lossPercent: 30 }));
    for (let i = 0; i < 1_000; i++) {
      const flight = lossy.send(lossy.n1, lossy.n2);
      expect(flight.arrivesAtUs).toBe(plain.send(plain.n1, plain.n2).arrivesAtUs);
    }
    lossy.runUntil(1_000_000);
    const lost = lossy.log.filter(({ outcome }) => outcome === "loss");
    expect(lost.length).toBeGreaterThan(240);
    expect(lost.length).toBeLessThan(360);
    expect(lossy.log.filter(({ outcome }) => outcome === "arrived")).toHaveLength(
      1_000 - lost.length,
    );
  });

  test("uses a separate random stream for message loss in each direction", () => {
    const lossesOf = (others: number): number[] => {
      const { act, log, n1, n2, send, runUntil } = testNetwork();
      act(link({ lossPercent: 50, bothWays: true }));
      for (let i = 0; i < others; i++) send(n2, n1);
      const ids = Array.from({ length: 40 }, () => send(n1, n2).id - others);
      runUntil(1_000_000);
      const lost = new Set(
        log.filter(({ outcome }) => outcome === "loss").map(({ id }) => id - others),
      );
      return ids.filter((id) => lost.has(id));
    };
    expect(lossesOf(17)).toEqual(lossesOf(0));
  });
});

describe("network-wide settings", () => {
  const SLOW: ActionBody = {
    kind: "setNetwork",
    latencyMinUs: 1_000_000,
    latencyMaxUs: 1_000_000,
    lossPercent: 0,
  };

  test("change the latency of broker links but not of client links", () => {
    const { networkFaults, act, c1, n1, n2, send } = testNetwork();
    const before = send(n1, n2);
    act(SLOW);
    expect(before.arrivesAtUs).toBeLessThanOrEqual(DEFAULT_RUN_OPTIONS.latencyMaxUs);
    expect(send(n2, n1).arrivesAtUs).toBe(1_000_000);
    expect(send(c1, n1).arrivesAtUs).toBeLessThan(1_000_000);
    expect(networkFaults.settings).toEqual({
      latencyMinUs: 1_000_000,
      latencyMaxUs: 1_000_000,
      lossPercent: 0,
    });
  });

  test("drop the given percentage of messages, unless a link has its own loss rate", () => {
    const { act, log, n1, n2, send, runUntil } = testNetwork();
    act({ ...SLOW, lossPercent: 100 });
    act(link({ lossPercent: 1 }));
    const there = Array.from({ length: 20 }, () => send(n1, n2).id);
    const back = Array.from({ length: 20 }, () => send(n2, n1).id);
    runUntil(2_000_000);
    const lost = log.filter(({ outcome }) => outcome === "loss").map(({ id }) => id);
    expect(back.every((id) => lost.includes(id))).toBe(true);
    expect(there.filter((id) => lost.includes(id)).length).toBeLessThan(10);
  });
});
