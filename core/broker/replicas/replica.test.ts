import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { Outbox } from "../outbox.ts";
import { restartReplica } from "./replica.ts";
import { ReplicaLog } from "./replicaLog.ts";

test.each([
  [0, Infinity],
  [1, 7],
])("an empty log that restarts at offset %d needs the WAL from record %d", (start, needed) => {
  const wal = { lastSequence: 7, append: () => 7, requestSync: () => {} };
  const context: object = { wal, out: new Outbox(false, 0) };
  const log = new ReplicaLog("orders", 0, "1");
  restartReplica(context as Parameters<typeof restartReplica>[0], log, offset(start));
  expect(log.flushed.neededSequence).toBe(needed);
});
