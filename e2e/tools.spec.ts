import type { Locator, Page } from "@playwright/test";
import { expectNoAxeViolations } from "./axe.ts";
import { expect, test } from "./cluster.ts";

const ADDRESS = "?seed=1042&paused=1";

const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole("button", { name, exact: true });
const openTab = (page: Page): Locator => page.getByRole("tab", { selected: true });

test("a click on the client opens the tools, and the board and the headline show their effect", async ({
  cluster,
  page,
}) => {
  await cluster.open(ADDRESS);
  await button(cluster.region("Cluster"), "Client c1").click();
  await button(page, "Try a lost acknowledgment without idempotence").click();
  await cluster.runFor(2);
  await expect(page.getByTitle("offset 1: k1=paid").first()).toBeInViewport();
  await expect(page.getByRole("heading", { level: 1 })).toBeInViewport({ ratio: 1 });
  await expect(cluster.region("Requests")).toHaveCount(1);
  await page.keyboard.press("Escape");
  await expect(openTab(page)).toBeHidden();

  await button(cluster.region("Requests"), "Client c1").click();
  const rate = page.getByRole("spinbutton", { name: "records/s" });
  await button(page, "Change: Producer").click();
  await rate.fill("0");
  await button(page, "Change: Producer").click();
  await expect(rate).toBeFocused();
  await rate.fill("3");
  await button(page, "Change: Producer").click();
  await expect(rate).toBeHidden();
  await expect(button(page, "Start producer")).toHaveAccessibleDescription(
    "3 records/s to orders, acks=all.",
  );
});

test("the tabs follow the keyboard and the URL", async ({ cluster, page }) => {
  await cluster.open(ADDRESS);
  await button(page, "Tools").press("Enter");
  await expect(page.getByRole("tabpanel", { name: "Clients" })).toBeFocused();
  await openTab(page).press("ArrowLeft");
  await expect(page.getByRole("tab", { name: "Events" })).toBeFocused();
  await expect(page).toHaveURL(/select=events/);
  await expectNoAxeViolations(page);
  for (const [key, tab, shown] of [
    ["a", "Cluster", button(page, "Add a node")],
    ["i", "Clients", button(page, "Inject")],
    ["q", "Clients", cluster.requests().first()],
    ["c", "Clients", button(page, "Start producer")],
    ["e", "Events", cluster.region("All events")],
  ] as const) {
    await page.keyboard.press(key);
    await expect(openTab(page)).toHaveText(tab);
    await expect(shown).toBeInViewport();
  }
  await button(page, "Close the tools").press("Enter");
  await expect(button(page, "Tools")).toBeFocused();
});

test("the fixture reads and clicks the ring while the tools cover it", async ({
  cluster,
  page,
}) => {
  await cluster.open(`${ADDRESS}&select=admin`);
  cluster.way = "mouse";
  const { name } = await cluster.leader();
  await cluster.kill(name);
  await expect(button(page, `Remove node ${name}`)).toBeEnabled();
});

test("an embedded page has one list of events, also with the Events tab open", async ({
  cluster,
  page,
}) => {
  await page.goto(`/${ADDRESS}&embed=1&panels=events`);
  await expect(cluster.events().first()).toBeInViewport();
  await page.keyboard.press("/");
  await expect(openTab(page)).toHaveText("Events");
  await expect(page.getByRole("searchbox")).toBeFocused();
});

test("a group's buttons are in a column beside its text", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.runCommand("Start a consumer for orders");
  await cluster.runFor(5);
  await cluster.runCommand("Show producers, consumers and groups");
  const group = page.locator(".tools").getByRole("region", { name: "Group readers" });
  const { x, width } = (await group.boundingBox())!;
  for (const name of [/^Rebalance /, /^Expire /]) {
    const box = (await group.getByRole("button", { name }).boundingBox())!;
    expect(box.x + box.width).toBeCloseTo(x + width, 0);
  }
});
