import { describe, expect, test } from "vitest";
import { NO_TOPIC_ID } from "../wire/index.ts";
import { mostUpToDateBroker } from "../machines/node/mostUpToDateBroker.ts";
import { formatReport } from "./formatReport.ts";
import { ScriptedRun } from "./testing/scriptedRun.ts";

const FAIL_SEND = { api: "Produce", effect: "error", error: "NOT_ENOUGH_REPLICAS" } as const;

/** Three orders, and a member of the group "billing" that has fetched them. */
function withOrders() {
  const run = new ScriptedRun();
  const shop = run.client("shop");
  shop.send("orders", "order-1", "order-2", "order-3");
  const billing = run.client("biller").join("billing");
  billing.fetch(0);
  return { run, shop, billing };
}

describe("a healthy run", () => {
  test("describes what the group fetched and committed", () => {
    const { run, billing } = withOrders();
    billing.send("invoices", "invoice 1", "invoice 2");
    billing.commit(2);
    billing.leave();
    const report = run.report();
    expect(report).toMatchObject({ kind: "none", otherFindings: [], rejections: [] });
    expect(
      formatReport(report)
        .replace(/\d+\.\d{3} s/g, "T")
        .split("\n"),
    ).toEqual([
      "Group billing fetched offsets 0 to 2, committed 2, and left. All 3 orders were acknowledged.",
      "Topics:",
      "  orders: 3 records stored, sent by shop",
      "  invoices: 2 records stored, sent by biller, none fetched by a consumer",
      "Group billing:",
      "  orders-0: started at offset 0, fetched offsets 0 to 2, committed offset 2, log end offset 3",
      "  biller joined at T and left at T",
    ]);
  });

  test("attributes writes and their faults to a topic that is given by id", () => {
    const run = new ScriptedRun();
    const { topicId } = mostUpToDateBroker(run.world.processes)!.metadata.topics.get("orders")!;
    const shop = run.client("shop");
    shop.sendTo({ topic: "orders", topicId }, ["a", "b"]);
    run.inject({ ...FAIL_SEND, topic: "orders" });
    shop.sendTo({ topic: "orders", topicId }, ["c"]);
    const text = formatReport(run.report());
    expect(text).toContain("orders: 2 records stored, sent by shop");
    expect(text).toContain("NOT_ENOUGH_REPLICAS");
    expect(text).not.toContain(topicId);
  });

  test("tells apart two groups whose consumers have the same client ID", () => {
    const run = new ScriptedRun();
    run.client("shop").send("orders", "a", "b");
    const [one, other] = ["billing", "audit"].map((group) => run.client("kafkajs").join(group));
    one!.fetch(0);
    other!.fetch(0);
    const { kind, groups } = run.report();
    expect(kind).toBe("none");
    const fetched = [{ first: 0, last: 1 }];
    expect(groups.map(({ partitions }) => partitions[0]?.fetched)).toEqual([fetched, fetched]);
  });

  test("does not blame a service that filters its input, or a retry that succeeded", () => {
    const { run, billing } = withOrders();
    billing.send("invoices", "invoice 1", "invoice 3");
    billing.commit(3);
    expect(run.report().kind).toBe("none");

    const retried = new ScriptedRun();
    retried.inject(FAIL_SEND);
    retried.client("shop").send("orders", "a", "a", "b");
    expect(retried.report().topics).toMatchObject([{ stored: 2, duplicates: 0, failed: 0 }]);
  });

  test("does not count the records of a deleted topic as lost", () => {
    const { run, shop } = withOrders();
    const topics = [{ topic: "orders", topicId: NO_TOPIC_ID }];
    for (const node of [1, 2, 3]) {
      const from = { clientId: "chronik-test-cluster", connection: "admin", node };
      run.request(from, { api: "deleteTopics", topics, timeoutMs: 5_000 });
    }
    run.wait(500);
    expect(mostUpToDateBroker(run.world.processes)?.metadata.topics.has("orders")).toBe(false);
    run.createTopics("orders");
    shop.send("orders", "order-4");
    expect(run.report().topics).toMatchObject([{ topic: "orders", stored: 4, lost: 0 }]);
  });
});

describe("missing records", () => {
  test("names a failed send that was never retried", () => {
    const run = new ScriptedRun();
    run.inject({ ...FAIL_SEND, onCall: 2 });
    run.client("shop").send("orders", "a", "b", "c");
    expect(run.report()).toMatchObject({
      kind: "sendNotRetried",
      headline: "1 order was never stored: the send failed, and shop never sent it again.",
      reason:
        "The Produce request failed with NOT_ENOUGH_REPLICAS (an injected fault). shop then wrote 1 later order.",
      rejections: [{ api: "Produce", error: "NOT_ENOUGH_REPLICAS", count: 1, isInjected: true }],
      start: { text: "request fault" },
    });
  });

  test("notes a commit that followed the failed send", () => {
    const { run, billing } = withOrders();
    run.inject({ ...FAIL_SEND, onCall: 3 });
    billing.send("invoices", "invoice 1", "invoice 2", "invoice 3");
    billing.commit(3);
    const { kind, reason } = run.report();
    expect(kind).toBe("sendNotRetried");
    expect(reason).toContain("Group billing committed offset 3 of orders-0 anyway");
  });

  test("names a commit that preceded the failed send", () => {
    const { run, billing } = withOrders();
    run.inject({ ...FAIL_SEND, onCall: 2 });
    for (const order of [1, 2, 3]) {
      billing.commit(order);
      billing.send("invoices", `invoice ${order}`);
    }
    const { kind, reason } = run.report();
    expect(kind).toBe("committedBeforeOutput");
    expect(reason).toMatch(
      /^It committed offset 2 of orders-0 before it sent the invoice for offset 1\./,
    );
  });

  test("does not blame a commit for a failed send that matches no input", () => {
    const { run, billing } = withOrders();
    billing.commit(3);
    run.inject(FAIL_SEND);
    billing.send("invoices", "summary");
    const { kind, headline } = run.report();
    expect([kind, headline]).toEqual([
      "sendNotRetried",
      "1 invoice was never stored: the send failed, and biller had not sent it again when the run ended.",
    ]);
  });

  test("names committed records whose output was never sent", () => {
    const { run, billing } = withOrders();
    billing.commit(3);
    billing.send("invoices", "invoice 1");
    billing.leave();
    const { headline, reason } = run.report();
    expect(headline).toBe("Group billing committed 2 orders without writing any invoice for them.");
    expect(reason).toMatch(/^No record in invoices matches offsets 1 to 2 of orders-0\./);
  });

  test("names a commit that the consumer never learned of", () => {
    const { run, billing } = withOrders();
    run.inject({ api: "OffsetCommit", effect: "dropResponse" });
    billing.commit(3);
    billing.leave();
    expect(run.report().headline).toBe(
      "Group billing committed offset 3 of orders-0, but never learned that it had.",
    );
  });

  test("names a start at the end of the log", () => {
    const run = new ScriptedRun();
    run.client("shop").send("orders", "a");
    run.client("biller").join("billing").fetchFromLatest();
    const { headline, reason } = run.report();
    expect(headline).toBe("Group billing started at offset 1, and never read the order before it.");
    expect(reason).toMatch(
      /^The group had no committed offset, so it started at the end of orders-0\./,
    );
  });

  test("names records that a rebalance skipped", () => {
    const { run, shop, billing } = withOrders();
    shop.send("orders", "order-4", "order-5");
    billing.join("billing").fetchFromLatest();
    expect(run.report()).toMatchObject({
      headline: "Group billing skipped 2 orders after a rebalance.",
      groups: [{ partitions: [{ skipped: [{ first: 3, last: 4 }], committed: null }] }],
    });
  });

  test("names records that arrived after the last member had expired", () => {
    const { run, shop } = withOrders();
    run.act({ kind: "expireMember", group: "billing", member: null });
    shop.send("orders", "order-4");
    run.wait(200);
    const { headline, reason } = run.report();
    expect(headline).toBe("Group billing never fetched 1 order.");
    expect(reason).toContain("Its last member, biller, expired at");
  });
});

describe("repeated and reordered records", () => {
  test("names the lost response that caused a duplicate", () => {
    const run = new ScriptedRun();
    run.inject({ api: "Produce", effect: "dropResponse" });
    run.client("shop").send("orders", "a", "a", "b");
    expect(run.report()).toMatchObject({
      headline: "1 order was written twice.",
      reason: expect.stringMatching(
        /lost its response \(an injected fault\).* offsets 0 and 1 of orders-0\.$/,
      ),
      topics: [{ stored: 3, duplicates: 1 }],
    });
  });

  test("names the retry that changed the order", () => {
    const run = new ScriptedRun();
    run.inject(FAIL_SEND);
    run.client("shop").send("orders", "a", "b", "c", "a");
    const { headline, reason } = run.report();
    expect(headline).toBe("A retry reordered the orders.");
    expect(reason).toMatch(
      /at offset 2 of orders-0 failed with NOT_ENOUGH_REPLICAS .* 2 later orders were stored/,
    );
  });

  test("names the failed commit that caused a redelivery, and the repeated output", () => {
    const { run, billing } = withOrders();
    billing.send("invoices", "invoice 1", "invoice 2");
    billing.commit(2);
    billing.send("invoices", "invoice 3, first try");
    run.inject({ api: "OffsetCommit", effect: "error", error: "REBALANCE_IN_PROGRESS" });
    billing.commit(3);
    billing.join("billing").fetch(2);
    billing.send("invoices", "invoice 3, second try");
    billing.commit(3);
    const { headline, reason } = run.report();
    expect(headline).toBe("Group billing fetched 1 order twice, and wrote 1 invoice again.");
    expect(reason).toMatch(/^The commit of offset 3 failed with REBALANCE_IN_PROGRESS /);
  });

  test("names a commit of the last processed offset instead of the next one", () => {
    const { run, billing } = withOrders();
    for (const offset of [0, 1, 2]) {
      billing.send("invoices", `invoice ${offset + 1}`);
      billing.commit(offset);
    }
    billing.join("billing").fetch(2);
    billing.send("invoices", "invoice 3");
    expect(run.report()).toMatchObject({
      headline: "Group billing fetched 1 order twice, and wrote 1 invoice again.",
      reason:
        "It committed offset 2 after it had written the invoice for that offset, but a committed offset is the next one to read. The group rebalanced. The group then fetched offset 2 of orders-0 again.",
    });
  });

  test("names no cause if the run does not show whether the committed offset was processed", () => {
    const { run, billing } = withOrders();
    billing.commit(2);
    billing.join("billing").fetch(2);
    expect(run.report().reason).toBe(
      "It had fetched offsets 0 to 2, and committed offset 2 as the next one to read. The group rebalanced. The group then fetched offset 2 of orders-0 again.",
    );
  });

  test("does not blame another client's failed write for a redelivery", () => {
    const { run, shop, billing } = withOrders();
    run.inject(FAIL_SEND);
    shop.send("orders", "order-4", "order-4");
    billing.fetch(0);
    expect(run.report().reason).toBe(
      "There was no commit or rebalance in between. The group then fetched offsets 0 to 2 of orders-0 again.",
    );
  });

  test("names a rebalance before the first commit", () => {
    const { run, billing } = withOrders();
    billing.join("billing").fetch(0);
    expect(run.report().reason).toMatch(/^The group rebalanced before any offset was committed\./);
  });
});

describe("rejected requests", () => {
  const metadata = (topic: string) =>
    ({
      api: "metadata",
      topics: [{ topic, topicId: NO_TOPIC_ID }],
      allowAutoTopicCreation: true,
    }) as const;

  test("names an unknown topic and a similar one", () => {
    const run = new ScriptedRun();
    run.client("shop").request("orders", metadata("ordres"));
    const { headline, reason } = run.report();
    expect(headline).toBe("shop asked for the topic ordres, which does not exist.");
    expect(reason).toContain("The topic orders has a similar name.");
  });

  test("names a misspelled topic that was created on first use", () => {
    const run = new ScriptedRun({ autoCreateTopics: true });
    const shop = run.client("shop");
    shop.request("orders", metadata("ordres"));
    run.wait(1_000);
    shop.send("ordres", "a");
    expect(run.report().headline).toBe(
      "shop wrote 1 record to the topic ordres, which nobody read.",
    );
  });

  test("names a rejection that the client never got past", () => {
    const run = new ScriptedRun();
    const client = run.client("biller").join("billing", 1).join("billing", 1);
    expect(run.report().headline).toBe(
      "The cluster rejected 2 JoinGroup requests from biller with INVALID_SESSION_TIMEOUT.",
    );
    client.join("billing");
    expect(run.report()).toMatchObject({ kind: "none", rejections: [{ count: 2 }] });
  });

  test("lists a client that a listener turned away", () => {
    const run = new ScriptedRun();
    const reason = "The password is wrong.";
    run.act({
      kind: "rejectClient",
      node: 1,
      clientId: "shop",
      request: "SaslAuthenticate",
      reason,
    });
    expect(run.report().reason).toContain(reason);
  });

  test("notes a fault that hit no request", () => {
    const run = new ScriptedRun();
    run.inject({ ...FAIL_SEND, topic: "bills" });
    expect(run.report().faults[0]?.text).toMatch(/^Fault 1 hit no request\./);
  });
});

describe("a shared cluster", () => {
  /** The first test loses a record and leaves a broker down. */
  function afterFirstTest() {
    const run = new ScriptedRun();
    run.inject(FAIL_SEND);
    run.client("first").send("orders", "a", "b");
    const node = [1, 2, 3].find((one) => one !== run.leaderOf("orders"))!;
    run.act({ kind: "kill", node });
    run.wait(15_000);
    run.inject({ ...FAIL_SEND, topic: "bills" });
    run.act({ kind: "skewClock", node: run.leaderOf("orders"), percent: 101 });
    return { run, node };
  }

  test("reports only the last test, and the damage that it inherited", () => {
    const { run, node } = afterFirstTest();
    const fromUs = run.world.nowUs;
    run.act({ kind: "startTest", isReset: false });
    run.client("second").send("orders", "c");
    expect(run.report()).toMatchObject({
      headline: "1 order was acknowledged.",
      span: { fromUs },
      topics: [{ stored: 1, producers: ["second"] }],
      rejections: [],
      faults: [{ text: `n${node} was still down from earlier.` }],
    });
  });

  test("starts after a reset, unless the reset was the test's cleanup", () => {
    const { run } = afterFirstTest();
    run.act({ kind: "startTest", isReset: true });
    expect(run.report().topics).toEqual([]);
    expect(formatReport(run.report())).toContain("before the last test or reset");
    run.act({ kind: "startTest", isReset: false });
    run.client("second").send("orders", "c");
    const toUs = run.world.nowUs;
    run.act({ kind: "startTest", isReset: true });
    run.wait(10);
    expect(run.report()).toMatchObject({ span: { toUs }, topics: [{ stored: 1 }] });
  });
});
