import { describe, expect, test } from "vitest";
import { encodeRecordBatch, encodeRequest, offset } from "../wire/index.ts";
import type { RecordBatchInput } from "../wire/index.ts";
import type { Action, ActionBody } from "../actions/actions.ts";
import { INVARIANT_IDS } from "../machines/options/invariantIds.ts";
import { mostUpToDateBroker } from "../machines/node/mostUpToDateBroker.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import type { Run } from "../run/run.ts";
import { replay } from "../world/world.ts";
import { reportOf } from "./report.ts";

const READY_US = 6_000_000;
const FAULT_US = 8_000_000;
const END_US = 16_000_000;

interface Writes {
  readonly node: number;
  readonly fromUs: number;
  readonly toUs: number;
  readonly client?: string;
  readonly topic?: string;
  readonly acks?: number;
  readonly partition?: number;
  /** By default, every record has a different value. */
  readonly value?: string;
  readonly numbered?: Pick<RecordBatchInput, "producerId" | "producerEpoch" | "baseSequence">;
}

let socketCount = 0;

/** A client that writes a record to one node every 200 ms and ignores the responses. */
function writes(one: Writes): Action[] {
  const { node, fromUs, toUs, client = "your-service", topic = "orders", acks = -1 } = one;
  const { partition = 0 } = one;
  const socket = ++socketCount;
  const actions: Action[] = [{ kind: "connect", socket, node, clientId: client, atUs: fromUs }];
  for (let atUs = fromUs; atUs < toUs; atUs += 200_000) {
    const value = new TextEncoder().encode(one.value ?? `${client} ${atUs}`);
    const records = encodeRecordBatch({
      baseOffset: 0,
      leaderEpoch: 0,
      firstTimestampMs: 0,
      ...one.numbered,
      records: [{ key: null, value }],
    });
    const partitions = [{ topic, partition, records }];
    const request = { api: "produce", transactionalId: null, acks, timeoutMs: 9_000 } as const;
    const options = { apiVersion: 9, correlationId: 1, clientId: client };
    const frame = Buffer.from(encodeRequest({ ...request, partitions }, options)).toString(
      "base64",
    );
    actions.push({ kind: "send", socket, frame, atUs });
  }
  return actions;
}

function runWith(actions: readonly Action[], partitionCount = 1): Run {
  const advertisedAddresses = ["127.0.0.1:9092", "127.0.0.1:9093", "127.0.0.1:9094"];
  const copies = { replicationFactor: 3, minInsyncReplicas: 2 };
  const topic = { topic: "orders", partitionCount, ...copies };
  const created = { kind: "createTopic", ...topic, atUs: 0 } as const;
  return {
    seed: 1,
    options: { ...DEFAULT_RUN_OPTIONS, advertisedAddresses },
    actions: [created, ...actions.toSorted((a, b) => a.atUs - b.atUs)],
  };
}

/** The leader of a partition at that time. */
function leaderOf(run: Run, atUs: number, key: "orders-0" | "orders-1" = "orders-0"): number {
  const { processes } = replay(run, atUs);
  return mostUpToDateBroker(processes)?.metadata.partitions.get(key)?.leader ?? 0;
}

const leader = leaderOf(runWith([]), READY_US);
const others = [1, 2, 3].filter((node) => node !== leader);
const before = writes({ node: leader, fromUs: READY_US, toUs: FAULT_US });
const fault = (body: ActionBody, atUs = FAULT_US): Action => ({ ...body, atUs });

describe("the report for a client that is slow to find the new leader", () => {
  const kill = fault({ kind: "kill", node: leader });
  const next = leaderOf(runWith([kill]), END_US);
  const backUs = 15_000_000;
  const after = writes({ node: next, fromUs: backUs, toUs: 15_500_000 });
  const report = reportOf(runWith([...before, kill, ...after]), END_US);

  test("describes the gap and its causes", () => {
    expect(report.headline).toMatch(/^No order was acknowledged for 7\.\d{3} s\.$/);
    const [, ready = "", late = ""] =
      /^n\d became the partition leader after (\d\.\d{3}) s\. your-service contacted it (\d\.\d{3}) s later\.$/.exec(
        report.reason,
      ) ?? [];
    expect(Number(ready) + Number(late)).toBeCloseTo((backUs - FAULT_US) / 1e6, 2);
  });

  test("includes the key events and a timeline around them", () => {
    expect(report.moments.map(({ text }) => text)).toEqual([
      `The test powered off n${leader}.`,
      `n${next} becomes the partition leader of orders.`,
      `your-service sends a request to n${next}.`,
    ]);
    expect(report.start).toEqual({ atUs: FAULT_US, text: "power failure" });
    expect(report.atUs).toBeGreaterThan(backUs);
    const { strip } = report;
    expect(strip?.faults).toEqual([{ atUs: FAULT_US, text: `n${leader} lost power` }]);
    expect(strip?.leads.map(({ node }) => node)).toEqual([`n${leader}`, `n${next}`]);
    expect(strip?.clients[0]?.gap?.fromUs).toBe(FAULT_US);
  });
});

test("the report focuses on the client that waited longest", () => {
  const pause = fault({ kind: "pause", node: others[0]! });
  const other = writes({ node: leader, fromUs: READY_US, toUs: 7_000_000, client: "audit" });
  const more = writes({ node: leader, fromUs: FAULT_US, toUs: FAULT_US + 1 });
  const { headline, reason, client, strip } = reportOf(
    runWith([...other, ...before, pause, ...more]),
    25_000_000,
  );
  expect(headline).toMatch(/^No order was acknowledged for \d+\.\d{3} s\.$/);
  expect(reason).toMatch(/^n\d waited \d+\.\d{3} s for n\d before the ISR shrank\.$/);
  expect(client).toBe("your-service");
  expect(strip?.clients.map(({ name }) => name)).toEqual(["your-service", "audit"]);
});

test("the report shows an open-ended gap when there is no majority", () => {
  const kills = others.map((node) => fault({ kind: "kill", node }));
  const more = writes({ node: leader, fromUs: FAULT_US + 1_000, toUs: FAULT_US + 2_000 });
  const { headline, reason } = reportOf(runWith([...before, ...kills, ...more]), 12_000_000);
  expect(headline).toBe("No order was acknowledged after 8.000 s.");
  expect(reason).toBe(
    `n${leader} has the order, but is still waiting for n${others.join(" and n")}.`,
  );
});

test("the report shows data loss when only an isolated leader had the records", () => {
  const cut = fault({ kind: "cut", nodes: [leader] });
  const heal = fault({ kind: "heal" }, 24_000_000);
  const more = writes({
    node: leader,
    fromUs: FAULT_US + 1_000,
    toUs: FAULT_US + 501_000,
    acks: 1,
  });
  const run = runWith([...before, cut, ...more, heal]);
  const { headline, reason, moments } = reportOf(run, 30_000_000);
  expect(headline).toBe("3 acknowledged orders were lost.");
  expect(reason).toMatch(
    /^n\d acknowledged them without replication \(acks=1\), and n\d took over without them\.$/,
  );
  expect(moments.map(({ text }) => text)).toContain(`n${leader} acknowledges the first of them.`);
});

test("the report does not blame replication for a loss with acks=all", () => {
  const lies = [1, 2, 3].map((node) =>
    fault({ kind: "diskFault", node, fault: "lyingSync", on: true }, READY_US - 1),
  );
  const run = runWith([
    ...lies,
    ...before,
    fault({ kind: "powerCut" }),
    fault({ kind: "powerOn" }, FAULT_US + 1),
  ]);
  const unchecked = { ...run, options: { ...run.options, skippedInvariants: INVARIANT_IDS } };
  const { kind, reason } = reportOf(unchecked, END_US);
  expect(kind).toBe("acknowledgedRecordsLost");
  expect(reason).toBe(
    `n${leader} acknowledged them (acks=all), but they are no longer in the log.`,
  );
});

test("the report does not claim a response from a leader that lost power", () => {
  const pause = fault({ kind: "pause", node: others[0]! });
  const more = writes({ node: leader, fromUs: FAULT_US, toUs: FAULT_US + 1 });
  const kill = fault({ kind: "kill", node: leader }, FAULT_US + 1_000_000);
  const { reason } = reportOf(runWith([...before, pause, ...more, kill]), FAULT_US + 2_000_000);
  expect(reason).toMatch(/^n\d did not respond for 1\.000 s\./);
});

test("the report counts a record with a reused sequence number as lost", () => {
  const numbered = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
  const sent = writes({ node: leader, fromUs: READY_US, toUs: READY_US + 300_000, numbered });
  const { headline, reason } = reportOf(runWith(sent), END_US);
  expect(headline).toBe("1 acknowledged order was lost.");
  expect(reason).toBe(
    `your-service sent two orders with the same sequence number, so n${leader} discarded the second as a duplicate.`,
  );
});

test("the report indicates success when no client was stalled", () => {
  const report = reportOf(runWith(before), END_US);
  expect(report.headline).toBe("All 10 orders were acknowledged.");
  expect(report.reason).toMatch(/^Every response arrived within 0\.\d{3} s\.$/);
  expect(report).toMatchObject({ moments: [], start: null, strip: { phases: [], led: "orders" } });
});

test("the report shows how much a lagging consumer has read", () => {
  const socket = ++socketCount;
  const atUs = READY_US + 1_000_000;
  const asked = { topic: "orders", topicId: "", partition: 0, fetchOffset: offset(0) } as const;
  const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 } as const;
  const request = {
    api: "fetch",
    replicaId: -1,
    replicaEpoch: -1,
    maxWaitMs: 10,
    minBytes: 1,
    maxBytes: 1_000_000,
    partitions: [{ ...asked, ...epochs, maxBytes: 1_000_000 }],
  } as const;
  const options = { apiVersion: 11, correlationId: 1, clientId: "audit" };
  const frame = Buffer.from(encodeRequest(request, options)).toString("base64");
  const fetch: Action[] = [
    { kind: "connect", socket, node: leader, clientId: "audit", atUs },
    { kind: "send", socket, frame, atUs },
  ];
  const { headline, reason } = reportOf(runWith([...before, ...fetch]), END_US);
  expect(headline).toMatch(/^[45] of 10 orders were read\.$/);
  expect(reason).toMatch(
    /^All 10 orders were acknowledged\. The last fetch response with orders arrived at 7\.\d{3} s\.$/,
  );
});

test("the report does not count a client's own idle time as a gap", () => {
  const later = writes({ node: leader, fromUs: 12_000_000, toUs: 12_500_000 });
  expect(reportOf(runWith([...before, ...later]), END_US).headline).toBe(
    "All 13 orders were acknowledged.",
  );
});

test("the report notes that no acknowledgments were requested with acks=0", () => {
  const sent = writes({ node: leader, fromUs: READY_US, toUs: READY_US + 50_000, acks: 0 });
  const { headline, reason } = reportOf(runWith(sent), END_US);
  expect(headline).toBe("1 order was sent.");
  expect(reason).toBe("your-service did not request acknowledgments (acks=0).");
});

test("the report includes the error code of a rejected write", () => {
  const sent = writes({
    node: others[0]!,
    fromUs: READY_US,
    toUs: READY_US + 50_000,
    topic: "bills",
  });
  const { headline, reason } = reportOf(runWith(sent), READY_US + 1_000_000);
  expect(headline).toBe("your-service asked for the topic bills, which does not exist.");
  expect(reason).toContain("UNKNOWN_TOPIC_OR_PARTITION");
});

test("the report has no timeline when no client wrote anything", () => {
  const { headline, strip, client } = reportOf(runWith([]), READY_US);
  expect([headline, strip, client]).toEqual(["No client wrote anything.", null, null]);
});

test("the report lists an invariant violation first", () => {
  const lies = [1, 2, 3].map((node) =>
    fault({ kind: "diskFault", node, fault: "lyingSync", on: true }, READY_US - 1),
  );
  const off = fault({ kind: "powerCut" });
  const on = fault({ kind: "powerOn" }, FAULT_US + 1_000_000);
  const { headline, reason, atUs, moments } = reportOf(
    runWith([...lies, ...before, off, on]),
    END_US,
  );
  expect(headline).toBe("The cluster violated an invariant.");
  expect(reason).toMatch(/^[A-Z][\w -]+: .+\.$/);
  expect(moments.at(-1)).toEqual({ atUs, text: "The invariant is violated." });
});

test("the report shows a duplicate caused by a retry", () => {
  const pauses = others.map((node) => fault({ kind: "pause", node }));
  const goOn = others.map((node) => fault({ kind: "resume", node }, FAULT_US + 1_500_000));
  const same = { node: leader, value: "order 7" };
  const first = writes({ ...same, fromUs: FAULT_US + 1_000, toUs: FAULT_US + 2_000 });
  const socket = socketCount;
  const close: Action = { kind: "close", socket, atUs: FAULT_US + 1_000_000 };
  const again = writes({ ...same, fromUs: FAULT_US + 1_100_000, toUs: FAULT_US + 1_101_000 });
  const run = runWith([...before, ...pauses, ...first, close, ...again, ...goOn]);
  const { headline, reason } = reportOf(run, END_US);
  expect(headline).toBe("1 order was written twice.");
  expect(reason).toMatch(/^n\d stored it but did not respond, so your-service sent it again\./);
});

test("the report does not count identical records from two clients as duplicates", () => {
  const kill = fault({ kind: "kill", node: leader });
  const next = leaderOf(runWith([kill]), END_US);
  const value = "order 7";
  const lost = writes({ node: leader, fromUs: FAULT_US - 1_000, toUs: FAULT_US, value });
  const backUs = END_US - 1_000_000;
  const again = writes({ node: next, fromUs: backUs, toUs: backUs + 1, value });
  const other = writes({ node: next, fromUs: backUs, toUs: backUs + 1, value, client: "audit" });
  const { headline } = reportOf(runWith([...before, ...lost, kill, ...again, ...other]), END_US);
  expect(headline).toMatch(/^No order was acknowledged for .*\.$/);
});

test("the report attributes a gap to the partition that the client is waiting for, not to an unused one", () => {
  const two = runWith([], 2);
  const [first, second] = [leaderOf(two, READY_US), leaderOf(two, READY_US, "orders-1")];
  expect(first).not.toBe(second);
  const kill = fault({ kind: "kill", node: first });
  const asked = { node: second, partition: 1 };
  const actions = [
    ...writes({ ...asked, fromUs: READY_US, toUs: FAULT_US }),
    kill,
    ...writes({ ...asked, fromUs: FAULT_US + 300_000, toUs: FAULT_US + 301_000 }),
  ];
  const { reason, strip } = reportOf(runWith(actions, 2), 25_000_000);
  expect(strip?.led).toBe("orders-1");
  expect(reason).toContain(`n${second} waited `);
});

test("a skipped action does not change the report, because the page drops it from the URL", () => {
  const start = (atUs: number, isReset: boolean): Action => ({ kind: "startTest", isReset, atUs });
  const applied = [start(READY_US, false), ...before, start(FAULT_US, true)];
  const [, skipped] = writes({ node: leader, fromUs: 9_000_000, toUs: 9_100_000 });
  expect(reportOf(runWith([...applied, skipped!]), END_US)).toEqual(
    reportOf(runWith(applied), END_US),
  );
});
