import { describe, expect, test } from "vitest";
import { coveredFraction } from "./network.ts";
import { DEFAULT_RUN_OPTIONS } from "../options/runOptions.ts";
import { testNetwork } from "./testing/testNetwork.ts";

describe("Network", () => {
  test("never reorders messages on a link, whatever their latencies", () => {
    const { log, n1, n2, send, runUntil } = testNetwork();
    for (let i = 1; i <= 200; i++) {
      send(n1, n2);
      runUntil(i * 3_000);
    }
    runUntil(1_000_000);
    expect(log.map(({ id }) => id)).toEqual(Array.from({ length: 200 }, (_, i) => i + 1));
  });

  test("keeps latencies within their bounds, with separate bounds for clients", () => {
    const { c1, n1, n2, send } = testNetwork();
    const peer = send(n1, n2);
    const client = send(c1, n1);
    const { latencyMinUs, latencyMaxUs, clientLatencyMaxUs } = DEFAULT_RUN_OPTIONS;
    expect(peer.arrivesAtUs).toBeGreaterThanOrEqual(latencyMinUs);
    expect(peer.arrivesAtUs).toBeLessThanOrEqual(latencyMaxUs);
    expect(client.arrivesAtUs).toBeLessThanOrEqual(clientLatencyMaxUs);
  });

  test("draws each link's latencies independently of traffic on other links", () => {
    const { n1, n2, send } = testNetwork();
    const other = testNetwork();
    other.send(other.n2, other.n1);
    other.send(other.n2, other.n1);
    expect(other.send(other.n1, other.n2).arrivesAtUs).toBe(send(n1, n2).arrivesAtUs);
  });

  test("moves a message at constant speed", () => {
    const { n1, n2, send } = testNetwork();
    const flight = send(n1, n2);
    expect(coveredFraction(flight, 0)).toBe(0);
    expect(coveredFraction(flight, flight.arrivesAtUs / 4)).toBe(0.25);
    expect(coveredFraction(flight, flight.arrivesAtUs)).toBe(1);
  });

  test("drops a message when it reaches a node that is down", () => {
    const { down, log, n1, n2, send, runUntil } = testNetwork();
    const flight = send(n1, n2);
    down.add(n2);
    runUntil(200_000);
    expect(log).toEqual([{ id: flight.id, outcome: "lost", atUs: flight.arrivesAtUs }]);
    expect(flight.lostAtUs).toBe(flight.arrivesAtUs);
  });

  test("numbers messages from 1, and looks up in-flight messages by number", () => {
    const { network, n1, n2, send, runUntil } = testNetwork();
    const flight = send(n1, n2);
    send(n2, n1);
    expect(network.sentCount).toBe(2);
    expect(network.flight(1)).toBe(flight);
    expect(network.flight(3)).toBeNull();
    runUntil(200_000);
    expect(network.flight(1)).toBeNull();
  });

  test("keeps delivered and lost messages for two seconds", () => {
    const { network, n1, n2, send, runUntil } = testNetwork();
    const flight = send(n1, n2);
    runUntil(flight.arrivesAtUs + 2_000_000);
    expect(network.recentFlights(flight.arrivesAtUs + 2_000_000)).toEqual([flight]);
    expect(network.recentFlights(flight.arrivesAtUs + 2_000_001)).toEqual([]);
  });
});
