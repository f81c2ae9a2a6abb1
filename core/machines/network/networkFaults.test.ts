import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { scaled } from "../../base/testScale.contract.ts";
import type { Flight } from "./network.ts";
import { coveredFraction } from "./network.ts";
import type { ActionBody } from "../../actions/actions.ts";
import { testNetwork } from "./testing/testNetwork.ts";

const hold = ({ id }: Flight): ActionBody => ({ kind: "holdMessage", message: id });
const release = ({ id }: Flight): ActionBody => ({ kind: "releaseMessage", message: id });
const drop = ({ id }: Flight): ActionBody => ({ kind: "dropMessage", message: id });
const duplicate = ({ id }: Flight): ActionBody => ({ kind: "duplicateMessage", message: id });
const delay = ({ id }: Flight, byUs: number): ActionBody => ({
  kind: "delayMessage",
  message: id,
  byUs,
});

describe("a message between brokers", () => {
  test("stays in place while held, and arrives after its remaining latency once released", () => {
    const { act, log, n1, n2, send, runUntil } = testNetwork();
    const flight = send(n1, n2);
    const { arrivesAtUs } = flight;
    runUntil(10_000);
    const fraction = coveredFraction(flight, 10_000);
    act(hold(flight));
    runUntil(5_000_000);
    expect(log).toEqual([]);
    expect(flight.heldAtUs).toBe(10_000);
    expect(coveredFraction(flight, 5_000_000)).toBe(fraction);
    act(release(flight));
    expect(coveredFraction(flight, 5_000_000)).toBe(fraction);
    expect(flight).toMatchObject({ sentAtUs: 0, heldAtUs: null, movesFromUs: 5_000_000 });
    runUntil(6_000_000);
    expect(log).toEqual([
      { id: flight.id, outcome: "arrived", atUs: 5_000_000 + arrivesAtUs - 10_000 },
    ]);
  });

  test("is overtaken by later ones while held", () => {
    const { act, log, n1, n2, send, runUntil } = testNetwork();
    const first = send(n1, n2);
    const second = send(n1, n2);
    act(hold(first));
    runUntil(1_000_000);
    act(release(first));
    runUntil(2_000_000);
    expect(log.map(({ id }) => id)).toEqual([second.id, first.id]);
  });

  test("is lost if its receiver goes down before it is released", () => {
    const { act, down, log, n1, n2, send, runUntil } = testNetwork();
    const flight = send(n1, n2);
    act(hold(flight));
    down.add(n2);
    runUntil(1_000_000);
    expect(log).toEqual([]);
    act(release(flight));
    runUntil(2_000_000);
    expect(log).toMatchObject([{ id: flight.id, outcome: "lost" }]);
  });

  test("arrives late and is overtaken when delayed", () => {
    const { act, log, n1, n2, send, runUntil } = testNetwork();
    const flight = send(n1, n2);
    const { arrivesAtUs } = flight;
    runUntil(10_000);
    const fraction = coveredFraction(flight, 10_000);
    act(delay(flight, 500_000));
    expect(coveredFraction(flight, 10_000)).toBe(fraction);
    const second = send(n1, n2);
    runUntil(1_000_000);
    expect(log.map(({ id }) => id)).toEqual([second.id, flight.id]);
    expect(log[1]?.atUs).toBe(arrivesAtUs + 500_000);
  });

  test("keeps a delay that was added while it was held", () => {
    const { act, log, n1, n2, send, runUntil } = testNetwork();
    const flight = send(n1, n2);
    const { arrivesAtUs } = flight;
    act(hold(flight));
    act(delay(flight, 500_000));
    runUntil(1_000_000);
    act(release(flight));
    runUntil(3_000_000);
    expect(log).toMatchObject([{ outcome: "arrived", atUs: 1_500_000 + arrivesAtUs }]);
  });

  test("is lost at the midpoint during a network partition, no matter how long it was held", () => {
    const { act, log, n1, n2, send, runUntil } = testNetwork();
    const early = send(n1, n2);
    const late = send(n2, n1);
    runUntil(5_000);
    act(hold(early));
    runUntil(Math.ceil(late.arrivesAtUs / 2) + 1_000);
    act(hold(late));
    act({ kind: "cut", nodes: [1] });
    runUntil(1_000_000);
    expect(log).toEqual([]);
    act(release(early));
    act(release(late));
    runUntil(2_000_000);
    const outcomes = new Map(log.map(({ id, outcome }) => [id, outcome]));
    expect(outcomes).toEqual(
      new Map([
        [early.id, "cut"],
        [late.id, "arrived"],
      ]),
    );
  });

  test("is lost at its rescheduled midpoint if it was delayed before a network partition", () => {
    const { act, log, n1, n2, send, runUntil } = testNetwork();
    act({ kind: "cut", nodes: [1] });
    const flight = send(n1, n2);
    act(delay(flight, 1_000_000));
    runUntil(2_000_000);
    expect(log).toEqual([
      { id: flight.id, outcome: "cut", atUs: Math.floor(flight.arrivesAtUs / 2) },
    ]);
  });

  test("is lost at its current position when dropped, even while held", () => {
    const { network, act, broken, log, n1, n2, send, runUntil } = testNetwork();
    const [moving, held] = [send(n1, n2), send(n2, n1)];
    act(hold(held));
    runUntil(12_000);
    act(drop(moving));
    act(drop(held));
    expect(moving.lostAtUs).toBe(12_000);
    expect(held).toMatchObject({ lostAtUs: 12_000, heldAtUs: null });
    // The view shows the lost message for the rest of its latency.
    expect(held.arrivesAtUs).toBeGreaterThan(12_000);
    expect(coveredFraction(held, 12_000)).toBe(0);
    expect(network.inFlight.size).toBe(0);
    runUntil(1_000_000);
    expect(log).toEqual([
      { id: moving.id, outcome: "dropped", atUs: 12_000 },
      { id: held.id, outcome: "dropped", atUs: 12_000 },
    ]);
    expect(broken).toEqual([]);
  });

  test("arrives twice when duplicated, and each copy has its own latency", () => {
    const { act, duplicates, log, n1, n2, send, runUntil } = testNetwork();
    const plain = testNetwork();
    const flight = send(n1, n2);
    act(duplicate(flight));
    const [twin] = duplicates;
    expect(twin).toMatchObject({ id: 2, from: n1, to: n2, isDuplicate: true });
    expect(twin!.payload).toBe(flight.payload);
    expect(flight.isDuplicate).toBe(false);
    // The duplicate does not change the next message's latency.
    const next = send(n1, n2);
    plain.send(plain.n1, plain.n2);
    expect(next.arrivesAtUs).toBe(plain.send(plain.n1, plain.n2).arrivesAtUs);
    runUntil(1_000_000);
    expect(log.filter(({ outcome }) => outcome === "arrived")).toHaveLength(3);
    expect(log.find(({ id }) => id === 2)?.atUs).toBe(twin!.arrivesAtUs);
  });
});

describe("on a client's connection", () => {
  test("messages behind a held message wait at the receiver, and arrive in order", () => {
    const { act, log, c1, n1, sendOn, runUntil } = testNetwork();
    const first = sendOn(7, c1, n1);
    const second = sendOn(7, c1, n1);
    act(hold(first));
    runUntil(100_000);
    const third = sendOn(7, c1, n1);
    runUntil(1_000_000);
    expect(log).toEqual([]);
    expect(second).toMatchObject({ isWaiting: true, heldAtUs: second.arrivesAtUs });
    expect(coveredFraction(second, 1_000_000)).toBe(1);
    act(release(first));
    runUntil(2_000_000);
    expect(log.map(({ id }) => id)).toEqual([first.id, second.id, third.id]);
    expect(log.at(-1)?.atUs).toBe(first.arrivesAtUs + 2);
    expect(second.isWaiting).toBe(false);
  });

  test("a held message does not block other connections or the opposite direction", () => {
    const { act, log, c1, n1, sendOn, runUntil } = testNetwork();
    act(hold(sendOn(7, c1, n1)));
    const other = sendOn(8, c1, n1);
    const back = sendOn(7, n1, c1);
    runUntil(1_000_000);
    expect(log.map(({ id }) => id).toSorted((a, b) => a - b)).toEqual([other.id, back.id]);
  });

  test("dropping a message breaks the connection and loses all in-flight messages", () => {
    const { act, broken, log, c1, n1, sendOn, runUntil } = testNetwork();
    const first = sendOn(7, c1, n1);
    const second = sendOn(7, c1, n1);
    const back = sendOn(7, n1, c1);
    const other = sendOn(8, c1, n1);
    act(hold(first));
    runUntil(second.arrivesAtUs);
    act(drop(first));
    expect(broken).toEqual([7]);
    runUntil(1_000_000);
    const outcomes = new Map(log.map(({ id, outcome }) => [id, outcome]));
    expect(outcomes.get(first.id)).toBe("dropped");
    expect(outcomes.get(second.id)).toBe("dropped");
    expect(outcomes.get(other.id)).toBe("arrived");
    expect(outcomes.get(back.id)).toMatch(/arrived|dropped/);
  });

  test("messages arrive in order, no matter which are held, delayed or released", () => {
    const step = fc.record({
      pauseUs: fc.nat(20_000),
      kind: fc.constantFrom("send", "send", "hold", "release", "delay"),
      at: fc.nat(20),
      stream: fc.nat(3),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const { network, act, log, refusal, c1, n1, nowUs, sendOn, runUntil } = testNetwork();
        const streams: number[][] = [[], [], [], []];
        for (const { pauseUs, kind, at, stream } of steps) {
          runUntil(nowUs() + pauseUs);
          const flight = [...network.inFlight][at];
          if (kind === "send") {
            const [from, to] = stream % 2 === 0 ? [c1, n1] : [n1, c1];
            streams[stream]!.push(sendOn(stream < 2 ? 1 : 2, from, to).id);
          } else if (flight !== undefined) {
            const action = { hold, release, delay: () => delay(flight, 7_000) }[kind](flight);
            if (refusal(action) === null) act(action);
          }
        }
        for (const flight of network.inFlight) {
          if (refusal(release(flight)) === null) act(release(flight));
        }
        runUntil(10_000_000);
        expect(network.inFlight.size).toBe(0);
        expect(network.deliveryOrder).toBeNull();
        for (const ids of streams) {
          expect(log.filter(({ id }) => ids.includes(id)).map(({ id }) => id)).toEqual(ids);
        }
      }),
      { numRuns: scaled(300) },
    );
  });
});
