import { expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import { threeBrokers } from "../../run/scenario.ts";

const NO_FAULT = { bothWays: false, isCut: false, lossPercent: 0, extraLatencyUs: 0 } as const;

/** Otherwise the controller would keep removing the broker from the ISR (KIP-841). */
test("a fenced broker rejoins an ISR only after its next heartbeat, even if it keeps up with the leader", () => {
  const isrs: string[] = [];
  const world = createWorld(threeBrokers(1), {
    onEvent: ({ node, event }) => {
      if (node !== 1 || event.kind !== "isrChanged" || event.partition !== 0) return;
      isrs.push(event.to.join());
    },
  });
  world.act({ kind: "timeOut", node: 3 });
  world.runUntil(4_000_000);
  const [n1, , n3] = world.processes;
  expect(n3?.broker?.raft?.role).toBe("leader");
  expect(n1?.broker?.led.has("orders-0")).toBe(true);

  world.act({ kind: "setLink", from: 2, to: 3, ...NO_FAULT, isCut: true });
  world.runUntil(9_000_000);
  expect(isrs).toEqual(["1,2,3", "1,3"]);

  world.act({ kind: "setLink", from: 2, to: 3, ...NO_FAULT });
  world.runUntil(12_000_000);
  expect(isrs).toEqual(["1,2,3", "1,3", "1,2,3"]);
});
