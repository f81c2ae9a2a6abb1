import { expect, test } from "./cluster.ts";
import { middleOf } from "./input.ts";

test("a click outside closes a popover, the palette, a menu or a definition", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const outside = page.getByRole("banner");
  const term = cluster.region("Cluster").getByRole("button", { name: "term 1", exact: true });
  const popovers = [
    [() => page.getByRole("button", { name: /^Scenario: / }).click(), page.getByRole("dialog")],
    [() => page.keyboard.press("Control+k"), page.getByRole("dialog")],
    [() => cluster.node("n1").click({ button: "right" }), page.getByRole("menu")],
    [() => term.click(), page.getByRole("status", { name: "Definition" }).getByRole("paragraph")],
  ] as const;
  for (const [open, popover] of popovers) {
    await open();
    await expect(popover).toBeVisible();
    await outside.click({ position: { x: 2, y: 2 } });
    await expect(popover).toBeHidden();
  }
});

test("a menu stays open when the mouse button that opened it is released elsewhere", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const { x, y } = await middleOf(cluster.node("n1"));
  await page.mouse.move(x, y);
  await page.mouse.down({ button: "right" });
  await expect(page.getByRole("menu")).toBeVisible();
  await page.mouse.move(x - 40, y - 40);
  await page.mouse.up({ button: "right" });
  await page.keyboard.press("ArrowDown");
  await expect(page.getByRole("menu").getByRole("menuitem").nth(1)).toBeFocused();
  await page.mouse.click(x - 40, y - 40);
  await expect(page.getByRole("menu")).toBeHidden();
});

test("Escape closes a top bar popover and returns focus to its button", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const seed = page.getByRole("button", { name: /^Scenario: / });
  await seed.click();
  await expect(page.getByRole("textbox", { name: "New seed" })).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(page.getByRole("dialog")).toBeHidden();
  await expect(seed).toBeFocused();
});
