import { expectNoAxeViolations } from "./axe.ts";
import { expect, test } from "./cluster.ts";
import { overlaps } from "./overlaps.ts";

test("an explanation's steps seek the run, replay it, and lead to all events", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const old = await cluster.leader();
  await cluster.kill(old.name);
  await cluster.runFor(3);
  const { name } = await cluster.leader();
  await cluster.node(name).click({ button: "right" });
  await page.getByRole("menuitem", { name: /^Why/ }).click();

  const steps = page.getByRole("list", { name: "Steps" }).getByRole("button", { name: /^\d/ });
  const current = ["aria-current", "step"] as const;
  await expect(steps.last()).toHaveAttribute(...current);
  await steps.first().press("Enter");
  await expect(steps.first()).toHaveAttribute(...current);
  await expect(steps.first()).toContainText((await cluster.seconds()).toFixed(3));
  await expectNoAxeViolations(page);

  await cluster.runFast();
  await page.getByRole("button", { name: "Replay these steps" }).click();
  await expect(steps.last()).toHaveAttribute(...current);
  await expect(page.getByRole("button", { name: "Play", exact: true })).toBeVisible();
  await expect(async () => {
    expect(await steps.last().textContent()).toContain((await cluster.seconds()).toFixed(3));
  }).toPass();

  await page.getByRole("button", { name: /Show all/ }).click();
  await expect(cluster.region("All events")).toContainText(`vote request for term ${old.term + 1}`);
});

test("the diagram of all events zooms, scrubs, and opens a message's menu", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.produce({ topic: "orders", value: "paid" });
  await cluster.runFor(0.3);
  await cluster.runCommand("Show all events");
  const events = cluster.region("All events");
  const diagram = events.getByRole("group", { name: /^Space-time diagram/ });
  await events.getByText("offset 0", { exact: true }).click();
  await expect(page.getByRole("menu")).toContainText("Show bytes");
  await page.keyboard.press("Escape");

  // At first, ticks are 50 ms apart, so that a message's flight is visible.
  await expect(diagram.getByText(/^\d+\.\d5\ss$/).first()).toBeAttached();
  const finerTick = diagram.getByText(/^\d+\.\d2\ss$/).first();
  await expect(finerTick).toBeHidden();
  await diagram.press("+");
  await diagram.press("+");
  await expect(finerTick).toBeAttached();

  // The picture follows the pointer, so dragging it down goes back in time.
  const before = await cluster.seconds();
  await diagram.dragTo(diagram, {
    sourcePosition: { x: 20, y: 50 },
    targetPosition: { x: 20, y: 350 },
  });
  // A drag shows the nearest keyframe before the exact time.
  await expect
    .poll(async () => Math.abs(before - 0.06 - (await cluster.seconds())))
    .toBeLessThan(0.02);
});

test("on a phone, all events are a diagram above a list, and no cross is on a label", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.runCommand("Start a producer for orders");
  await cluster.runCommand("Start a consumer for orders");
  await cluster.runFor(4);
  await cluster.kill("n2");
  await cluster.runFor(5);
  await page.setViewportSize({ width: 390, height: 844 });
  await cluster.runCommand("Show all events");
  await expect(page.locator(".all-events-future > span")).toBeInViewport({ ratio: 1 });
  await expect(page.locator(".tools .events li").nth(1)).toBeInViewport();
  const crosses = ".ladder > g > path.stroke-bad.round";
  for (let round = 0; round < 6; round++) {
    await cluster.runFor(0.3);
    await expect(page.locator(crosses).first()).toBeAttached();
    expect(await overlaps(page, ".ladder-message .mark-label", crosses)).toEqual([]);
  }
});
