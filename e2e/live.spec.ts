import { Cluster, expect, test } from "./cluster.ts";
import { replayedHash, startBrokers } from "./runningBrokers.ts";

// The page must keep working after its server stops.
test.use({ serviceWorkers: "allow" });

test("a live cluster can be watched, controlled and rewound while it keeps running", async ({
  cluster,
  page,
}, testInfo) => {
  const file = testInfo.outputPath("run.jsonl");
  const brokers = await startBrokers(file, "payments");
  const producer = brokers.kafka.producer();
  await producer.connect();
  const send = async (value: string): Promise<void> => {
    await producer.send({ topic: "orders", messages: [{ key: "k", value }] });
  };
  await send("paid");

  await page.goto(brokers.address);
  await cluster.showPanel("Clients");
  await page.getByRole("button", { name: "Requests from payments" }).click();
  const request = cluster.region("Request");
  await request.getByRole("button", { name: "Produce" }).first().click();
  await expect(request).toContainText("k = paid");
  await request.getByRole("button", { name: "Close the request" }).click();

  const clients = cluster.region("Clients");
  await clients.getByRole("button", { name: "Start producer" }).click();
  const running = clients.getByRole("list", { name: "Running clients" }).getByRole("listitem");
  await expect(running.filter({ hasText: /acknowledged [1-9]/ })).toBeVisible();
  const write = await cluster.produce({ topic: "orders", value: "from the page" });
  expect((await write.result()).state).toBe("acknowledged");

  const leader = await cluster.leader();
  await cluster.kill(leader.name);
  await expect(cluster.node(leader.name)).toHaveAccessibleName(/without power/);
  await send("paid again");
  await expect.poll(async () => (await cluster.leader()).term).toBeGreaterThan(leader.term);

  await cluster.at(0.1);
  await cluster.runFor(1);
  expect(await cluster.seconds()).toBeGreaterThanOrEqual(1.1);
  const end = await cluster.endSeconds();
  await expect.poll(() => cluster.endSeconds()).toBeGreaterThan(end + 1);
  await page.getByRole("button", { name: "Live" }).click();
  await expect.poll(() => cluster.seconds()).toBeGreaterThan(end);

  await page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await producer.disconnect();
  // The notice disappears after a while, so the test must not wait for the process first.
  await Promise.all([
    brokers.stop(),
    expect(page.getByText("The cluster has stopped.")).toBeVisible(),
  ]);
  const hash = replayedHash(file);
  await expect.poll(() => cluster.hash()).toBe(hash);
});

test("the URL of a stopped cluster shows an error and falls back to the simulator", async ({
  page,
}) => {
  await page.goto("?live=gone");
  await expect(page.getByText("No cluster is running at this URL.")).toBeVisible();
  await expect(new Cluster(page).node("n1")).toBeVisible();
});
