import { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CONNECTION_LIMITS } from "./connectionLimits.ts";
import { UnsentResponses } from "./unsentResponses.ts";

const { responseBytesMax } = CONNECTION_LIMITS;
let socket: Socket;
let unsent: UnsentResponses;
/** The kernel's send queue, or null if the system does not report it. */
let queuedBytes: number | null;
let queueReads: number;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  [socket, queuedBytes, queueReads] = [new Socket(), 4_000_000, 0];
  unsent = new UnsentResponses(
    CONNECTION_LIMITS,
    (stalled) => stalled.destroy(),
    async () => {
      queueReads++;
      return new Map(queuedBytes === null ? [] : [[socket, queuedBytes]]);
    },
  );
  unsent.hold(socket, responseBytesMax, false);
});

afterEach(() => {
  unsent.close();
  vi.useRealTimers();
});

/** Returns whether the connection is still open. */
async function survives(seconds: number): Promise<boolean> {
  for (let step = 0; step < 4 * seconds; step++) {
    await vi.advanceTimersByTimeAsync(250);
    await setImmediate();
  }
  return !socket.destroyed;
}

test.each([4_000_000, null])("closes a stalled client whose send queue is %s", async (bytes) => {
  queuedBytes = bytes;
  expect([await survives(3), await survives(1)]).toEqual([true, false]);
  expect(unsent.totalBytes).toBe(0);
});

test("neither closes nor examines a client while memory is plentiful", async () => {
  unsent.hold(socket, responseBytesMax / 2, false);
  expect([await survives(20), queueReads]).toEqual([true, 0]);
});

test.each([
  ["its send queue shrinks", () => (queuedBytes! -= 95_000)],
  ["a write completes", () => unsent.hold(socket, responseBytesMax, true)],
])("waits longer for a client after %s, but not forever", async (_, progress) => {
  await survives(2);
  for (let step = 0; step < 3; step++) {
    progress();
    expect(await survives(11)).toBe(true);
  }
  expect(await survives(2)).toBe(false);
});

test("does not wait longer for a client that has only read an earlier response", async () => {
  await survives(1);
  queuedBytes = 1_000;
  await survives(1);
  unsent.hold(socket, 0, true);
  unsent.hold(socket, responseBytesMax, false);
  expect(await survives(4)).toBe(false);
});

test("does not take a missing row of the kernel's table for progress", async () => {
  for (queuedBytes of [4_000_000, null, 4_000_000]) await survives(1);
  expect(await survives(1)).toBe(false);
});
