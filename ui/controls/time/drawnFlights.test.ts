import type { FlightView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { drawnFlights } from "./drawnFlights.ts";

const flight = (kind: FlightView["kind"], to: string, heldAtUs: number | null = null): FlightView =>
  ({ kind, from: "n1", to, heldAtUs }) as FlightView;

test("heavy traffic is reduced to held messages and the selected node's requests", () => {
  const few = [flight("append", "n2"), flight("append", "n3"), flight("vote", "n3", 1)];
  expect(drawnFlights({ flights: few }, "n2")).toBe(few);
  const fetches = Array.from({ length: 1_000 }, () => flight("fetch", "n2"));
  expect(drawnFlights({ flights: [...few, ...fetches] }, "n2")).toEqual([few[0], few[2]]);
});
