import * as fc from "fast-check";
import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { ErrorCode } from "../../wire/index.ts";
import { ProducerStates } from "./producerStates.ts";

const batch = (baseSequence: number, recordCount: number, baseOffset = 0, producerEpoch = 0) => ({
  producerId: 7,
  producerEpoch,
  baseSequence,
  recordCount,
  baseOffset: offset(baseOffset),
  lastOffset: offset(baseOffset + recordCount - 1),
});

test("a batch must start at the next sequence number", () => {
  const states = new ProducerStates();
  expect(states.check(batch(40, 3))).toEqual({ kind: "next" });
  states.appended(batch(40, 3));
  expect(states.check(batch(43, 1))).toEqual({ kind: "next" });
  const refused = { kind: "refused", errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER };
  expect(states.check(batch(44, 1)), "a gap").toEqual(refused);
  expect(states.check(batch(42, 1)), "part of an existing batch").toEqual(refused);
});

test("a retry of one of the last five batches gets its original offset, and an older retry is rejected", () => {
  const states = new ProducerStates();
  for (let n = 0; n < 6; n++) states.appended(batch(n, 1, 100 + n));
  for (let n = 1; n < 6; n++) {
    const at = offset(100 + n);
    expect(states.check(batch(n, 1))).toEqual({
      kind: "duplicate",
      baseOffset: at,
      lastOffset: at,
    });
  }
  expect(states.check(batch(0, 1)).kind).toBe("refused");
});

test("a new producer epoch starts at sequence 0, and an old epoch is fenced", () => {
  const states = new ProducerStates();
  states.appended(batch(5, 1, 0, 1));
  const fenced = { kind: "refused", errorCode: ErrorCode.INVALID_PRODUCER_EPOCH };
  expect(states.check(batch(6, 1, 0, 0))).toEqual(fenced);
  expect(states.check(batch(6, 1, 0, 2)).kind).toBe("refused");
  expect(states.check(batch(0, 1, 0, 2))).toEqual({ kind: "next" });
});

test("sequence numbers wrap around after 2^31 - 1", () => {
  const states = new ProducerStates();
  states.appended(batch(2 ** 31 - 2, 2));
  expect(states.check(batch(0, 1))).toEqual({ kind: "next" });
  expect(states.check(batch(1, 1)).kind).toBe("refused");
});

test("a producer without an ID is not checked", () => {
  const states = new ProducerStates();
  const anonymous = { ...batch(-1, 3), producerId: -1, producerEpoch: -1 };
  states.appended(anonymous);
  expect(states.check(anonymous)).toEqual({ kind: "next" });
});

test("retries never duplicate or reorder a producer's records", () => {
  const send = fc.record({ back: fc.nat({ max: 7 }), count: fc.integer({ min: 1, max: 3 }) });
  fc.assert(
    fc.property(fc.array(send, { maxLength: 60 }), fc.boolean(), (sends, rebuilds) => {
      const states = new ProducerStates();
      const sent: { baseSequence: number; recordCount: number }[] = [];
      const log: ReturnType<typeof batch>[] = [];
      let nextSequence = 0;
      for (const { back, count } of sends) {
        const earlier = sent.at(-1 - back);
        const is = back > 0 && earlier !== undefined;
        const next = is ? earlier : { baseSequence: nextSequence, recordCount: count };
        if (!is) {
          nextSequence += count;
          sent.push(next);
        }
        const end = (log.at(-1)?.lastOffset ?? -1) + 1;
        const one = batch(next.baseSequence, next.recordCount, end);
        const check = states.check(one);
        if (check.kind === "next") {
          log.push(one);
          states.appended(one);
        } else if (check.kind === "duplicate") {
          const found = log.find(({ baseOffset }) => baseOffset === check.baseOffset);
          expect(found?.baseSequence).toBe(next.baseSequence);
        } else {
          expect(is, "only a duplicate is rejected").toBe(true);
        }
        if (rebuilds) states.rebuild(log);
      }
      const sequences = log.flatMap(({ baseSequence, recordCount }) =>
        Array.from({ length: recordCount }, (_, at) => baseSequence + at),
      );
      expect(sequences).toEqual(sequences.map((_, at) => at));
    }),
  );
});

test("the producer state does not retain record data", () => {
  const states = new ProducerStates();
  const stored = { ...batch(0, 1), bytes: new Uint8Array(100) };
  states.appended(stored);
  expect(states.batches).toEqual([batch(0, 1)]);
});

const of = (producerId: number, baseOffset: number) => ({ ...batch(0, 1, baseOffset), producerId });

test("a retry is detected after any number of other producers, also after a rebuild and a restore", () => {
  const states = new ProducerStates();
  const log = Array.from({ length: 10_100 }, (_, at) => of(at, at));
  for (const one of log) states.appended(one);
  expect(states.check(of(0, 0)).kind).toBe("duplicate");
  states.rebuild(log);
  states.restore(states.batches);
  expect(states.check(of(0, 0)).kind).toBe("duplicate");
});

test("only idle producers without an open transaction expire", () => {
  const states = new ProducerStates();
  states.appended({ ...of(1, 0), transaction: "data" });
  for (const at of [1, 2, 3]) states.appended(of(at + 1, at));
  states.appended({ ...of(2, 4), baseSequence: 1 });
  states.expireBefore(states.idleEnd(2_000, 9_000, (at) => at * 1_000));
  expect([...states.states.keys()]).toEqual([1, 4, 2]);
});

test("a producer's age restarts when the clock is set back past its arrival", () => {
  const states = new ProducerStates();
  states.appended(of(1, 0));
  expect(states.idleEnd(8_000, 9_000, () => 9_000)).toBe(0);
  expect(states.idleEnd(0, 1_000, () => 9_000)).toBe(0);
  expect(states.idleEnd(1_000, 2_000, () => 9_000)).toBe(1);
});

test("a truncation keeps the producers whose batches were deleted", () => {
  const states = new ProducerStates();
  for (const at of [0, 1, 2]) states.appended(of(at, at));
  states.rebuild([of(1, 1)]);
  expect([0, 1, 2].map((at) => states.check(of(at, at)).kind)).toEqual([
    "duplicate",
    "duplicate",
    "next",
  ]);
});
