import type { ClientView } from "@chronik/core/view";
import type { Point, RingLayout } from "../shared/geometry/ringLayout.ts";

export const NO_CLIENTS: readonly ClientView[] = [];

const PITCH = 26;

/** The number of slots for clients below c1. Any further clients share the last slot. */
export function clientPlaceCount(ring: RingLayout): number {
  return ring.crowded || ring.compact ? 1 : 3;
}

/** A client's position: c1 in the corner, the others below it. */
export function clientPlace(name: string, clients: readonly string[], ring: RingLayout): Point {
  const at = clients.indexOf(name);
  return at < 0 ? ring.client : clientPlaceAt(Math.min(at, clientPlaceCount(ring) - 1), ring);
}

export function clientPlaceAt(at: number, { client }: RingLayout): Point {
  return { x: client.x, y: client.y + (at + 1) * PITCH };
}
