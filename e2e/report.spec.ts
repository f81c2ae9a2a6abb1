import { readFile } from "node:fs/promises";
import { expectNoAxeViolations } from "./axe.ts";
import { Cluster, expect, test } from "./cluster.ts";
import { dropFile } from "./dropFile.ts";
import { startBrokers } from "./runningBrokers.ts";

const SIZES = [
  [1440, 900],
  [768, 1024],
  [390, 844],
] as const;

/** Records a client that produces orders while its partition leader crashes. */
async function recordLoss(file: string): Promise<void> {
  const brokers = await startBrokers(file, "your-service");
  const admin = brokers.kafka.admin();
  const producer = brokers.kafka.producer({ idempotent: true });
  await Promise.all([admin.connect(), producer.connect()]);
  const { topics } = await admin.fetchTopicMetadata({ topics: ["orders"] });
  for (let order = 0; order < 20; order++) {
    if (order === 10) brokers.act(`kill n${topics[0]?.partitions[0]?.leader}`);
    await producer.send({ topic: "orders", messages: [{ key: "k", value: `order ${order}` }] });
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  await brokers.stop();
  await Promise.all([admin.disconnect(), producer.disconnect()]);
}

test("a failed test's report explains why the client had to wait", async ({
  cluster,
  page,
}, testInfo) => {
  const file = testInfo.outputPath("failed.jsonl");
  await recordLoss(file);
  const [head = "", ...actions] = (await readFile(file, "utf8")).split("\n");
  const caption = "no order is lost: expected 19 to be 20";
  const text = [JSON.stringify({ ...JSON.parse(head), caption }), ...actions].join("\n");

  await cluster.open("?seed=1&paused=1");
  await dropFile(page, text);
  const told = page.getByRole("region", { name: "What happened" });
  await expect(told).toContainText(/No order was acknowledged for \d+\.\d{3}\ss\./);
  await expect(told).toContainText(caption);
  await page.getByRole("button", { name: "Menu", exact: true }).click();
  await expect(page.getByRole("link", { name: "Guide" })).toHaveAttribute(
    "href",
    "manual/test-cluster.html",
  );
  await page.keyboard.press("Escape");
  await expect(told).toContainText(/n\d became the partition leader after \d+\.\d{3}\ss\./);

  // The report opens where the client recovers, and each step is one click away.
  const moments = page.getByRole("region", { name: "What you can do" }).getByRole("listitem");
  await expect(moments.last().getByRole("button")).toHaveAttribute("aria-current", "step");
  const cut = moments.filter({ hasText: /The test powered off n\d\./ }).getByRole("button");
  await cut.click();
  await expect(cut).toHaveAttribute("aria-current", "step");
  const clock = page.getByRole("timer", { name: "Simulated time" });
  await expect(clock).toHaveText((await cut.locator("b").textContent()) ?? "none");
  await expect(page.getByRole("img", { name: /^your-service could not write from/ })).toBeVisible();

  // The opening animation changes the contrast while it runs.
  await page.emulateMedia({ reducedMotion: "reduce" });
  for (const [width, height] of SIZES) {
    await page.setViewportSize({ width, height });
    await expect(page.getByRole("button", { name: "Play from the power failure" })).toBeVisible();
    await expectNoAxeViolations(page);
    const scrolls = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
    expect(scrolls, `no horizontal scrolling at ${width} px`).toBe(false);
  }

  await page.setViewportSize({ width: 1440, height: 900 });
  await page.getByRole("button", { name: "See what your-service sent" }).click();
  await expect(cluster.region("Request")).toContainText("Produce");
  await page.getByRole("button", { name: "Back to the report" }).click();
  await page.getByRole("button", { name: "Play from the power failure" }).click();
  await expect(page.getByRole("button", { name: "Pause" })).toBeVisible();
});

test("a test's caption sets the time at which its run opens, and other runs have no report", async ({
  cluster,
  page,
}, testInfo) => {
  const file = testInfo.outputPath("failed.jsonl");
  await recordLoss(file);
  const [head = "", ...actions] = (await readFile(file, "utf8")).split("\n");
  const caption = "At 0.600 s: before anything was wrong";
  await cluster.open("?seed=1&paused=1");
  await dropFile(page, [JSON.stringify({ ...JSON.parse(head), caption }), ...actions].join("\n"));
  await expect(page.getByRole("timer", { name: "Simulated time" })).toHaveText("0.600 s");
  await expect(page.getByText("Recorded by a test")).toBeVisible();

  // An action forks the recorded run, and a link leads back to it.
  await cluster.kill("n3");
  await page.getByRole("button", { name: "Go back" }).click();
  await expect(page.getByText("You have branched off the test’s run.")).toBeHidden();
  await cluster.open("?seed=7&paused=1");
  await expect(page.getByText("Recorded by a test")).toBeHidden();
});

test("a failed test's report shows its consumer groups and rejected requests", async ({
  cluster,
  page,
}, testInfo) => {
  const file = testInfo.outputPath("failed.jsonl");
  const brokers = await startBrokers(file, "your-service");
  const [admin, producer] = [brokers.kafka.admin(), brokers.kafka.producer()];
  const consumer = brokers.kafka.consumer({ groupId: "billing", maxWaitTimeInMs: 50 });
  await Promise.all([admin.connect(), producer.connect(), consumer.connect()]);
  await admin.createTopics({ topics: [{ topic: "orders" }] });
  await producer.send({ topic: "orders", messages: [{ partition: 0, value: "order 1" }] });
  await consumer.subscribe({ topic: "orders" });
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  await consumer.run({ eachMessage: () => Promise.resolve() });
  await fetched;
  await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()]);
  await brokers.stop();
  const [head = "", ...actions] = (await readFile(file, "utf8")).split("\n");
  const caption = "bills an order: timed out";

  await cluster.open("?seed=1&paused=1");
  await dropFile(page, [JSON.stringify({ ...JSON.parse(head), caption }), ...actions].join("\n"));
  await expect(page.getByRole("heading", { level: 1 })).toHaveText(
    "Group billing started at offset 1, and never read the order before it.",
  );
  const group = page.getByRole("region", { name: "Group billing" });
  const row = group.getByRole("row", { name: /^orders-0/ });
  await expect(row.getByRole("cell")).toHaveText([
    "1",
    "nothing",
    "nothing",
    "offset 0",
    "nothing",
    "1",
  ]);
  await expect(group).toContainText(/your-service joined at .* and left at/);
  await expect(page.getByRole("region", { name: "Rejected requests" })).toContainText(
    "TOPIC_ALREADY_EXISTS",
  );
  await page.emulateMedia({ reducedMotion: "reduce" });
  await expectNoAxeViolations(page);
});

test("a report that fails to download offers a retry", async ({ page }, testInfo) => {
  const file = testInfo.outputPath("failed.jsonl");
  await recordLoss(file);
  await new Cluster(page).open("?seed=1&paused=1");
  // The session's worker is running already, so only the report's worker fails.
  await page.route("**/assets/worker-*", (route) => route.abort());
  await dropFile(page, await readFile(file, "utf8"));
  await expect(page.getByRole("alert")).toContainText("Could not load the test report.");
  await page.unrouteAll();
  await page.getByRole("button", { name: "Try again" }).click();
  await expect(page.getByRole("region", { name: "What happened" })).toContainText("No order was");
});
