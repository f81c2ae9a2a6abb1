import { expect, test } from "vitest";
import type { ActionBody } from "../../actions/actions.ts";
import { createWorld } from "../../world/world.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";

test("a producer leaves a coordinator that is cut off while it ends the previous transaction", () => {
  const world = createWorld({ seed: 1, options: DEFAULT_RUN_OPTIONS, actions: [] });
  const act = (body: ActionBody): void => expect(world.act(body)).toEqual({ ok: true });
  const sizes = { partitionCount: 1, replicationFactor: 3, minInsyncReplicas: 2 };
  const producer = { client: 2, transactionalId: "shop", timeoutMs: 60_000 };
  const start = { kind: "startTransactionalProducer", ...producer, transactionVersion: 2 } as const;
  const record = { topic: "orders", partition: 0, key: "k", value: "v" };
  const findEnding = () =>
    world.processes.find(({ broker }) => broker?.transactions[0]?.state === "PrepareCommit");

  act({ kind: "createTopic", topic: "orders", ...sizes });
  act({ kind: "createTopic", topic: "__transaction_state", ...sizes });
  world.runUntil(5_000_000);
  act(start);
  act({ kind: "beginTransaction", client: 2 });
  act({ kind: "produceInTransaction", client: 2, ...record });
  act({ kind: "commitTransaction", client: 2 });
  while (findEnding() === undefined && world.nowUs < 10_000_000) world.stepTimestamp();
  act({ kind: "cut", nodes: [findEnding()!.node] });
  act({ kind: "stopClient", client: 2, crash: true });
  act(start);
  world.runUntil(world.nowUs + 10_000_000);

  expect(world.violation).toBeNull();
  expect(world.clients.at(-1)).toMatchObject({ client: 2, producerId: 0 });
});
