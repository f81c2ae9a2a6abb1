import { expect, test } from "./cluster.ts";

test("the palette finds a link's direction, the leader and acks", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  for (const [text, name] of [
    ["Cut link n3 to n2", "Cut link n3 to n2"],
    ["kill leader", "Power off n2"],
    ["heal", "Heal"],
    ["acks", "acks=0"],
  ] as const) {
    await page.keyboard.press("Control+k");
    await page.keyboard.type(text);
    await expect(page.getByRole("listbox").getByRole("option").first()).toContainText(name);
    await page.keyboard.press("Escape");
  }
});

test("killing the leader keeps the focus, and the URL keeps the paused time", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const kill = page.getByRole("button", { name: "Kill the leader" });
  await kill.press("Enter");
  await expect(kill).toBeDisabled();
  await expect(kill).toBeFocused();
  await expect(page).toHaveURL(/#run=/);
  const acted = page.url();
  await cluster.runFor(3);
  const time = await cluster.timeBar().getAttribute("aria-valuenow");
  await expect(page).not.toHaveURL(acted);
  await page.reload();
  await expect(cluster.timeBar()).toHaveAttribute("aria-valuenow", time!);
});

test("a fourth partition keeps the records of the one in use on the board", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  await page.getByRole("button", { name: "Send a record" }).click();
  await page.getByRole("button", { name: "New topic" }).click();
  const form = page.getByRole("form", { name: "New topic" });
  await form.getByRole("spinbutton", { name: "partitions" }).fill("1");
  await form.getByRole("button", { name: "Create topic" }).click();
  await page.keyboard.press("Escape");
  await cluster.runFor(2);
  await expect(page.getByRole("button", { name: /^payments-0/ })).toBeVisible();
  await expect(page.getByTitle("offset 0: a=1")).toHaveCount(3);
});

test("the URL keeps an experiment's sliders, and reports invalid ones", async ({ page }) => {
  await page.goto("?lesson=two-ask-at-once&step=experiment&sliders=7");
  await expect(page.getByRole("alert")).toContainText("no setting “7”");
  const rule = page.getByRole("slider", { name: "Timer rule" });
  await rule.press("ArrowRight");
  await expect(page).toHaveURL(/sliders=150_150_1$/);
  await page.reload();
  await expect(rule).toHaveAttribute("aria-valuetext", "etcd");
});

test("the label of Isolate the leader fits at every width", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  const label = page.getByText("Isolate the leader");
  for (const width of [320, 360, 600, 700, 768, 900, 1024, 1100, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    const overflow = () => label.evaluate((text) => text.scrollWidth - text.clientWidth);
    await expect.poll(overflow, `at ${width} px`).toBe(0);
  }
});
