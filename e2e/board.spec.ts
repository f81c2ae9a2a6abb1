import { expect, test } from "./cluster.ts";

test("the board shows a failover in every row and column, and arrow keys reach its objects", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.kill("n2");
  await cluster.produce({ partition: "orders-0", key: "f", value: "v" });
  await cluster.runFor(0.5);
  const partitions = cluster.region("Partitions");
  const column = (name: string) =>
    partitions.getByRole("group", { name: `${name}, high watermark` });
  await expect(column("orders-0").getByRole("group", { name: /^n3: / })).toContainText("n3f");
  await expect(column("orders-0")).toContainText("ISR {n1, n2, n3}");
  await expect(column("orders-1")).toContainText("Leader down");
  await expect(cluster.region("Requests").getByText("waits for n2")).toBeVisible();

  await cluster.runUntil(
    async () => (await column("orders-0").getByText("Out of ISR").count()) > 0,
  );
  const whys = partitions.getByRole("button", { name: /^Why\?/ });
  await page.mouse.move(0, 0);
  await expect(whys).toHaveCount(0);
  await column("orders-0").getByText("Out of ISR").hover();
  await expect(whys).toHaveAccessibleName(/^Why\? orders-0 on n2: /);
  await expect(cluster.region("Log")).toContainText("term 2");

  await page.getByRole("button", { name: "Log of n1" }).focus();
  await page.keyboard.press("End");
  await expect(cluster.region("Ready").getByRole("button", { name: / of n1, / })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/select=ready(:|%3A)n1/);
  await expect(cluster.entries("n1").last()).toHaveAccessibleName(/ of term 2 on n1, /);
});

test("a column marks the records that it has no room for", async ({ cluster }) => {
  await cluster.open("?scenario=three-brokers&paused=1");
  const column = cluster.region("Partitions").getByRole("group", { name: /^orders-0, high/ });
  const piles = column.getByTitle(/earlier record/);
  for (const key of ["a", "b", "c"]) {
    await expect(piles).toHaveCount(0);
    await cluster.produce({ partition: "orders-0", key, value: "v" });
    await cluster.runFor(1);
  }
  await expect(piles).toHaveText(["b", "b", "b"]);
  await expect(piles.first()).toHaveAttribute("title", "offset 1: b=v; earlier records: 1");
  await expect(column.getByText("…")).toBeVisible();
});

test("the board names the entries of a failover, and links each to what it changed", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const entries = page.getByRole("group", { name: "Newest entries" }).getByRole("img");
  const tags = cluster.region("Partitions").getByRole("img", { name: /^Entry \d+ set / });
  const link = page.locator(".board-link > path");
  await expect(entries).toHaveCount(0);
  await expect(tags).toHaveCount(0);

  await cluster.kill("n1");
  await cluster.runFor(5);
  await expect(entries).toHaveText([/Fence n1/, /orders-0: leader n2/, /Three ISRs without n1/]);
  await expect(cluster.logRow("n2")).toContainText("1earlier1fence1leader1ISR");
  await expect(tags).toHaveCount(4);
  // A folded cell keeps its entries in order, and is named after the last one.
  await expect(cluster.entries("n2").nth(-2)).toHaveAccessibleName(/^entry 15 /);
  await expect(cluster.entries("n2").last()).toHaveText("1ISR");

  const entry = cluster.logRow("n2").getByRole("img", { name: /^entry 13 / });
  const tag = tags.first();
  await expect(tag).toHaveAccessibleName("Entry 13 set the leader of orders-0");
  for (const point of [() => entry.hover(), () => tag.focus()]) {
    await page.mouse.move(0, 0);
    await expect(link).toHaveCount(0);
    await point();
    await expect(link).toHaveAttribute("d", /^M/);
    const [from, to, line] = await Promise.all([entry, tag, link].map((one) => one.boundingBox()));
    expect(Math.abs(line!.x - from!.x - from!.width / 2)).toBeLessThan(5);
    expect(Math.abs(line!.x + line!.width - to!.x)).toBeLessThan(60);
  }
});

test("a compact board leaves the explanation of a change to the headline", async ({ cluster }) => {
  await cluster.open("?scenario=five-brokers&paused=1");
  await cluster.kill("n1");
  await cluster.runFor(2.5);
  const partitions = cluster.region("Partitions");
  await cluster.page.mouse.move(0, 0);
  await expect(partitions.getByText("out of ISR")).toBeVisible();
  await expect(partitions.getByRole("button", { name: /^Why\?/ })).toHaveCount(0);
});
