import { expect, test } from "vitest";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import { PartitionChanges } from "../replicas/partitionChanges.ts";
import { WaitingRequests } from "./waitingRequests.ts";

const keyOf = (partition: number) => partitionKey("orders", partition);

/** Each request is named after its connection, which is also its position in `requests`. */
function tableOf(...requests: (readonly [deadlineUs: number, ...partitions: number[]])[]) {
  const clock = { nowUs: 0 };
  const changes = new PartitionChanges();
  const table = new WaitingRequests<{
    origin: { kind: "admin"; connection: number; correlationId: number };
    deadlineUs: number;
  }>(clock, changes);
  for (const [connection, [deadlineUs, ...partitions]] of requests.entries()) {
    const origin = { kind: "admin", connection, correlationId: 0 } as const;
    table.add({ origin, deadlineUs }, partitions.map(keyOf));
  }
  const examined = (isComplete: boolean): number[] => {
    const connections: number[] = [];
    table.complete(({ origin }) => connections.push(origin.connection) > 0 && isComplete);
    return connections;
  };
  return { clock, changes, table, examined };
}

test("examines only the requests of changed partitions, once and in order of arrival", () => {
  const { changes, examined } = tableOf([9, 1], [9, 2], [9, 0, 1, 1], [9, 0]);
  for (const partition of [0, 1]) changes.note(keyOf(partition));
  expect(examined(false)).toEqual([0, 2, 3]);
  expect(examined(false)).toEqual([]);
  changes.note(keyOf(1));
  expect(examined(true)).toEqual([0, 2]);
  changes.note(keyOf(0));
  expect(examined(true)).toEqual([3]);
});

test("examines the overdue requests in order of arrival, until they are complete", () => {
  const { clock, table, examined } = tableOf([Infinity], [20], [30], [10], [20]);
  expect(table.isAnyOverdue).toBe(false);
  clock.nowUs = 20;
  expect([table.isAnyOverdue, examined(false)]).toEqual([true, [1, 3, 4]]);
  expect([examined(true), table.isAnyOverdue]).toEqual([[1, 3, 4], false]);
  expect(table.all.map(({ origin }) => origin.connection)).toEqual([0, 2]);
});

test("forgets the request of a closed connection, even if it is woken or overdue", () => {
  const { clock, changes, table, examined } = tableOf([10, 0], [10, 0], [10, 0]);
  changes.note(keyOf(0));
  table.disconnected(1);
  clock.nowUs = 10;
  expect([examined(true), table.all]).toEqual([[0, 2], []]);
});
