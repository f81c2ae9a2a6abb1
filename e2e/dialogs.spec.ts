import { expect, test } from "./cluster.ts";

test("metrics show the baseline, the current value and the change", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await page.keyboard.press("m");
  const sheet = cluster.region("Comparison");
  const figures = (name: string) => sheet.getByRole("row", { name }).getByRole("cell");
  await expect(figures("Readable records")).toHaveText(["0", "0", ""]);
  await cluster.produce({ partition: "orders-0", key: "k", value: "v" });
  await cluster.runFor(1);
  await cluster.runCommand("Show metrics");
  await expect(figures("Readable records")).toHaveText(["0", "1", "+1"]);
  const follower = (await cluster.followers())[0] ?? "";
  await cluster.kill(follower);
  await expect(figures("Nodes down")).toHaveText(["0", "1", "+1"]);

  await sheet.getByRole("button", { name: "Reset baseline" }).click();
  await expect(figures("Readable records")).toHaveText(["1", "1", ""]);
  await expect(figures("Nodes down")).toHaveText(["1", "1", ""]);
  await page.keyboard.press("Escape");
  await expect(sheet).toBeHidden();
});

test("the baseline outlasts another selection, but not its run", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1&select=compare");
  const down = page.getByRole("row", { name: "Nodes down" }).getByRole("cell");
  await expect(down).toHaveText(["0", "0", ""]);
  await expect(cluster.region("Comparison")).toContainText((await cluster.seconds()).toFixed(3));
  await page.keyboard.press("m");
  await expect(down).toHaveCount(0);
  await cluster.kill(1);
  await page.keyboard.press("m");
  await expect(down).toHaveText(["0", "1", "+1"]);

  await cluster.runCommand("Open scenario five-in-trouble");
  await expect(cluster.nodes()).toHaveCount(5);
  await page.keyboard.press("m");
  await expect(down).toHaveText(["1", "1", ""]);
});

test("the glossary explains the terms", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await page.getByRole("button", { name: "Menu" }).click();
  await page.getByRole("button", { name: "Glossary" }).click();
  const sheet = page.getByRole("dialog", { name: "Glossary" });
  await expect(sheet).toBeFocused();
  await expect(sheet).toContainText("High watermark");
  await page.keyboard.press("Tab");
  await expect(sheet.getByRole("button", { name: "Close glossary" })).toBeFocused();
});
