/** The last stable offset, and what each isolation level returns. */
import { QUIET } from "../../steps/groups.ts";
import { deleteRecords } from "../../steps/offsets.ts";
import { receive } from "../../steps/steps.ts";
import type { Cases } from "../../steps/steps.ts";
import { batch, batchAt, fetch, listOffsets, produce, topic } from "../../steps/topics.ts";
import {
  inBothProtocols,
  Producer,
  read,
  READ_COMMITTED,
  stableOffset,
  started,
} from "../../steps/transactions.ts";

const plain = produce("$t", batch(1), QUIET);
const UNCOMMITTED = { request: { isolationLevel: 0 } };

/** A case with a second producer. */
function withTwo(script: (x: Producer, y: Producer) => Cases[string]): Cases[string] {
  const y = new Producer(1, "y");
  return started(2, (x) => [y.init(), script(x, y)]);
}

export default {
  ...inBothProtocols({
    "whole-response": (p) => [
      p.transact("commit"),
      p.transact("abort"),
      fetch("$t", 0, { request: READ_COMMITTED }),
    ],
    open: (p) => [plain, p.write(), plain, read(), read(0, UNCOMMITTED)],
  }),
  "no-transactions": [topic("$t"), read(), plain, read(), read(1), stableOffset()],
  "all-versions": started(2, (p) => [
    p.transact("abort"),
    p.write(),
    [4, 5, 11, 13, 17].map((version) => read(0, { version })),
  ]),
  "uncommitted-sees-aborted": started(2, (p) => [p.transact("abort"), read(0, UNCOMMITTED)]),
  "from-each-offset": started(2, (p) => [
    p.write(),
    p.transact("abort"),
    plain,
    [1, 2, 4, 5, 6, 7].map((offset) => read(offset)),
  ]),
  "past-stable-offset": started(2, (p) => [
    plain,
    p.write(),
    [1, 2, 3, 4].map((offset) => read(offset)),
  ]),
  "several-aborts": started(1, (p) => [
    p.transact("abort"),
    p.transact("commit"),
    p.transact("abort"),
    read(),
    read(3),
  ]),
  "one-batch-at-a-time": started(2, (p) => [
    plain,
    p.transact("abort"),
    p.transact("abort"),
    [0, 1, 3, 4].map((offset) => read(offset, { fields: { partitionMaxBytes: 1 } })),
  ]),
  "earlier-one-ends-first": withTwo((x, y) => [
    x.write(),
    y.write(),
    x.end("commit"),
    read(),
    y.end("abort"),
    read(),
  ]),
  "later-one-ends-first": withTwo((x, y) => [
    x.write(),
    y.transact("abort"),
    read(),
    x.end("abort"),
    read(),
    read(5),
  ]),
  "aborted-across-stable-offset": withTwo((x, y) => [x.write(), y.write(), x.end("abort"), read()]),
  "marker-wakes-fetch": started(2, (p) => [
    p.write(),
    read(0, { request: { minBytes: 1, maxWaitMs: 30_000 }, on: "a", as: "f", later: true }),
    receive("f", { withinMs: 300 }),
    p.end("commit"),
    receive("f"),
  ]),
  "fetch-session": started(2, (p) => {
    const inSession = (sessionEpoch: number) =>
      fetch("$t", 0, { request: { ...READ_COMMITTED, sessionId: "@s.sessionId", sessionEpoch } });
    return [
      p.write(),
      fetch("$t", 0, { request: { ...READ_COMMITTED, sessionEpoch: 0 }, as: "s" }),
      inSession(1),
      p.end("abort"),
      inSession(2),
    ];
  }),
  "latest-offset": started(2, (p) => [
    plain,
    p.write(),
    [1, 2, 10].map((version) => stableOffset(-1, { version })),
    listOffsets("$t", -1),
    p.end("abort"),
    stableOffset(),
  ]),
  "offset-by-time": started(2, (p) => [
    plain,
    p.write({ batch: batchAt([100, 110]) }),
    ["T+0", "T+100", -2, -3].map((time) => stableOffset(time)),
    stableOffset("T+100", UNCOMMITTED),
    p.end("commit"),
    stableOffset("T+100"),
  ]),
  "offset-of-marker": started(2, (p) => [
    p.transact("commit"),
    stableOffset("T+1000"),
    stableOffset(-3),
  ]),
  "delete-into-open": started(2, (p) => [
    p.write(),
    p.write(),
    deleteRecords("$t", 2),
    stableOffset(),
    read(2),
    p.end("abort"),
    read(2),
  ]),
  "delete-into-aborted": started(2, (p) => [
    p.write(),
    p.transact("abort"),
    plain,
    deleteRecords("$t", 2, QUIET),
    read(2),
    deleteRecords("$t", 5, QUIET),
    read(5),
  ]),
} satisfies Cases;
