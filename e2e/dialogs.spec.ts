import { expect, test } from "./cluster.ts";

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
