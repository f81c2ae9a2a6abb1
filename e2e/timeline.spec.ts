import { expect, test } from "./cluster.ts";

test("the headline keeps a failover's result, and a line of the timeline goes to its time", async ({
  cluster,
  page,
}) => {
  await cluster.open("?scenario=three-brokers&paused=1");
  const lines = page.getByRole("list", { name: "Since the last action" }).getByRole("listitem");
  const headline = page.getByRole("heading", { level: 1 });
  await expect(lines).toHaveCount(0);
  const ring = await cluster.node("n3").boundingBox();

  await cluster.kill("n1");
  await cluster.runFor(8);
  await expect(headline).toHaveText("orders-0 has a new leader: n2.");
  await expect(lines).toContainText([
    "You powered off n1.",
    "n1's session expired.",
    "orders-0 has a new leader: n2.",
    "n1 left three ISRs.",
  ]);
  expect(await cluster.node("n3").boundingBox()).toEqual(ring);

  await lines.nth(1).click();
  await expect(headline).toHaveText("n1's session expired.");
  await expect(lines).toHaveCount(2);
});

test("a phone unfolds the timeline on request", async ({ cluster, page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await cluster.open("?scenario=three-brokers&paused=1");
  await cluster.kill("n1");
  const timeline = page.getByRole("list", { name: "Since the last action" });
  const toggle = page.getByRole("button", { name: "Unfold the results" });
  await expect(toggle).toBeVisible();
  await expect(timeline).toBeHidden();
  await toggle.click();
  await expect(timeline).toContainText("You powered off n1.");
});
