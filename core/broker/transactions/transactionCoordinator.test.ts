import { expect, test } from "vitest";
import { leaderEpoch, offset } from "../../base/ids.ts";
import { encodeRecordBatch, ErrorCode } from "../../wire/index.ts";
import type { ApiContext } from "../apis/apiContext.ts";
import { listTransactionsResponse } from "../apis/transactions/describeTransactions.ts";
import type { CoordinatorTopic } from "../coordinator/coordinatorTopic.ts";
import type { Transaction } from "./transaction.ts";
import { TransactionCoordinator } from "./transactionCoordinator.ts";
import { encodeTransaction } from "./transactionRecord.ts";
import { initProducer } from "./transitions.ts";
import type { Change } from "./transitions.ts";

const REQUEST = { timeoutMs: 1_000, producerId: -1, producerEpoch: -1 };

/** A coordinator whose log has this many ids, and whose writes are replicated immediately. */
function coordinatorOf(idCount: number, idOf: (at: number) => string) {
  const environment = { nowMs: 1_000_000, newProducerId: () => 1 };
  const batches = Array.from({ length: idCount }, (_, at) => {
    const { next } = initProducer(
      undefined,
      { ...REQUEST, transactionalId: idOf(at) },
      environment,
    ) as Change;
    const place = { baseOffset: at, leaderEpoch: 0, firstTimestampMs: 0 };
    return encodeRecordBatch({ ...place, records: [encodeTransaction(next)] });
  });
  const led = { leaderEpoch: leaderEpoch(0), isComplete: true, batches };
  const topic: CoordinatorTopic = {
    partitionCount: 1,
    batchBytesMax: 1_000_000,
    writeTimeoutUs: 5_000_000,
    requestCreation: () => {},
    leaderOf: () => null,
    read: () => led,
    append: () => ({ ok: true, leaderEpoch: leaderEpoch(0), lastOffset: offset(0) }),
    resultOf: () => ErrorCode.NONE,
  };
  const markers = { start: () => null!, stop: () => {} };
  const events: object[] = [];
  const emit = (event: object): void => void events.push(event);
  const parts = { topic, config: {}, clock: { nowUs: 0 }, environment, markers, emit };
  const coordinator = new TransactionCoordinator(parts);
  /** Returns the id's new state, or the error. */
  const init = (transactionalId: string): Transaction | ErrorCode | undefined => {
    let result: Transaction | ErrorCode | undefined;
    coordinator.handle({
      transactionalId,
      transition: (known) => initProducer(known, { ...REQUEST, transactionalId }, environment),
      mayWait: false,
      done: (errorCode, transaction) => (result = errorCode || transaction),
    });
    coordinator.completePending();
    return result;
  };
  return { coordinator, environment, init, led, events, clock: parts.clock };
}

test("the longest unused id still fences its zombie after 10 MiB of other ids", () => {
  const idOf = (at: number): string => `${at}`.padEnd(10_000);
  const { init } = coordinatorOf(520, idOf);
  expect(init("new")).toMatchObject({ producerEpoch: 0 });
  expect(init(idOf(0))).toMatchObject({ producerEpoch: 1 });
});

test("many ids are loaded over several ticks, and expire over several ticks", () => {
  const { coordinator, environment, init } = coordinatorOf(4_100, String);
  expect(init("4099")).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  coordinator.tick(false);
  expect(coordinator.audit(0)).toBeNull();
  expect(init("4099")).toMatchObject({ producerEpoch: 1 });
  environment.nowMs += 604_800_000;
  const counts = [true, false, false].map((expiresNow) => {
    coordinator.tick(expiresNow);
    return coordinator.all.length;
  });
  expect(counts).toEqual([2_100, 100, 0]);
});

test("a coordinator that is deposed while it loads does not finish loading", () => {
  const { coordinator, init, led, events } = coordinatorOf(4_100, String);
  expect(init("0")).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  Object.assign(led, { leaderEpoch: leaderEpoch(1), isComplete: false });
  coordinator.tick(false);
  expect(events).toEqual([{ kind: "transactionsUnloaded", partition: 0 }]);
});

test("ListTransactions fails until the log is loaded, also after the load has timed out", () => {
  const { coordinator, led, clock } = coordinatorOf(1, () => "shop");
  const context = { transactions: () => ({ coordinator }), clock } as ApiContext;
  const request = { api: "listTransactions", stateFilters: [], producerIdFilters: [] } as const;
  const list = (): object => listTransactionsResponse(context, request);
  led.isComplete = false;
  expect(list()).toMatchObject({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS });
  clock.nowUs = 5_000_000;
  expect(list()).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
  led.isComplete = true;
  expect(list()).toMatchObject({ transactionStates: [{ transactionalId: "shop" }] });
});

test("InitProducerId waits while the broker has no producer ids", () => {
  const { coordinator, environment } = coordinatorOf(0, String);
  const request = { ...REQUEST, transactionalId: "shop" };
  let producerId: number | null = null;
  const errorCodes: ErrorCode[] = [];
  coordinator.handle({
    transactionalId: "shop",
    transition: (known) =>
      initProducer(known, request, { ...environment, newProducerId: () => producerId }),
    mayWait: true,
    done: (errorCode) => errorCodes.push(errorCode),
  });
  producerId = 1;
  coordinator.resumeAll();
  coordinator.completePending();
  expect(errorCodes).toEqual([ErrorCode.NONE]);
});

test("a request that may not wait gets a temporary error at once", () => {
  const { environment, init } = coordinatorOf(0, String);
  Object.assign(environment, { newProducerId: () => null });
  expect(init("shop")).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
});
