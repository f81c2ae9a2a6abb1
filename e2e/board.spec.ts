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
  await expect(column("orders-0").getByRole("button", { name: /^Why\? .*n2: / })).toBeVisible();
  await expect(cluster.region("Log")).toContainText("term 2");

  await page.getByRole("button", { name: "Log of n1" }).focus();
  await page.keyboard.press("End");
  await expect(cluster.region("Ready").getByRole("button", { name: / of n1, / })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/select=ready(:|%3A)n1/);
  await expect(cluster.entries("n1").last()).toHaveAccessibleName(/ of term 2 on n1, /);
});
