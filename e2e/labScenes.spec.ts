import { AxeBuilder } from "@axe-core/playwright";
import { expect, test } from "./cluster.ts";

test("the Log scene shows the leader's progress, and describes the entry that is picked", async ({
  cluster,
  page,
}) => {
  await cluster.open("?select=log:n1&seed=1042&paused=1");
  const scene = cluster.region("Scene");
  await expect(scene).toContainText("Raft leader");
  await expect(scene.getByRole("img", { name: "matchIndex 11" })).toHaveCount(3);
  await expect(scene.getByRole("paragraph").first()).toContainText("Entry 11 of term 1");

  await scene.getByRole("img", { name: /^entry 10 of term 1 on n3/ }).click();
  await scene.getByRole("button", { name: "Why? Entry 10 is committed" }).hover();
  await expect(scene.getByRole("paragraph").first()).toContainText("orders-1 is assigned to");
  expect((await new AxeBuilder({ page }).setLegacyMode(true).analyze()).violations).toEqual([]);
});

test("the Partition scene shows who left the ISR, and starts a consumer", async ({
  cluster,
  page,
}) => {
  await cluster.open("?select=partition:orders-0&seed=1042&paused=1");
  await cluster.kill("n3");
  await page.getByRole("button", { name: "Send a record" }).click();
  await cluster.runFor(4);
  const scene = cluster.region("Scene");
  await expect(scene).toContainText("ISR {n1, n2} was {n1, n2, n3}");
  await expect(scene.getByRole("group", { name: /^n3: log end offset 0, / })).toContainText(
    /1 record behind.*last fetch 4\.\d s ago/,
  );
  await expect(scene.getByRole("button", { name: "Why? n3 left the ISR" })).toBeVisible();
  await expect(scene.getByRole("button", { name: /^Why\? Record a: acked/ })).toBeVisible();
  expect((await new AxeBuilder({ page }).setLegacyMode(true).analyze()).violations).toEqual([]);

  await scene.getByRole("button", { name: "Start a consumer" }).click();
  await cluster.runFor(5);
  await expect(scene.getByRole("button", { name: "Consumer. Read: a." })).toBeVisible();
});
