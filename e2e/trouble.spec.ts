import { expect, test } from "./cluster.ts";
import { labelOf } from "./screen.ts";

const ADDRESS = "?scenario=five-in-trouble";

test("all panels agree on a five-broker cluster with two failed nodes", async ({
  cluster,
  page,
}) => {
  await cluster.open(ADDRESS);

  // The board counts the disks that have the uncommitted entry.
  const quorum = cluster.region("Log").getByText(/^Entry \d+ is on 2 disks and needs 3$/);
  const last = Number(/\d+/.exec((await quorum.textContent()) ?? "")?.[0]);
  const committed = last - 1;
  await expect(cluster.region("Log")).toContainText(`Commit ${committed}`);

  // The top bar and the headline.
  const bar = page.getByRole("banner");
  await expect(bar.getByRole("button", { name: /^\d+ invariants hold$/ })).toBeVisible();
  await expect(page.getByRole("heading", { level: 1 })).toContainText(
    `Entry ${last} is one fsync away from a majority.`,
  );

  // The diagram.
  await expect(cluster.node("n2")).toHaveAccessibleName(
    new RegExp(`^n2, leader of term 3, commit ${committed}`),
  );
  await expect(cluster.node("n4")).toHaveAccessibleName(/without power/);
  await expect(cluster.node("n5")).toHaveAccessibleName(/term 2, .*isolated/);
  await expect(cluster.cutLine()).toHaveAccessibleName(/n5/);
  await expect(cluster.message(`ack of entry ${last} from n3 to n2`).first()).toBeVisible();
  await expect(cluster.message(`ack of entry ${last} from n1 to n2`)).toHaveCount(0);

  // The logs.
  for (const name of ["n1", "n2", "n3"]) {
    expect(await cluster.logFacts(name)).toBe(`${last} entries, commit ${committed}`);
  }
  const lastOf = (name: string) =>
    cluster.logRow(name).getByRole("img", { name: new RegExp(`^entry ${last} `) });
  await expect(lastOf("n1")).toHaveAccessibleName(/in memory/);
  await expect(lastOf("n2")).toHaveAccessibleName(/on disk, not committed: isr/);
  await expect(lastOf("n3")).toHaveAccessibleName(/on disk, not committed/);
  await expect(lastOf("n5")).toHaveCount(0);
  await expect(cluster.region("Log")).toContainText(/stranded \d+, \d+/);
  await expect(cluster.region("Log")).toContainText(`${committed} is torn`);

  // The Ready loop of the node whose fsync is pending.
  const ready = cluster.region("Ready").getByRole("button", { name: /^Ready \d+ of n1, / });
  await expect(ready).toHaveAccessibleName(/waiting for the fsync/);
  await expect(ready).toContainText(/ack to n2\s*held/);

  // The partitions and the pending request.
  await expect(cluster.partition("orders-1")).toHaveAccessibleName(
    "orders-1, led by n2, in sync n2, n3, n4",
  );
  await cluster.partition("orders-1").click();
  const scene = cluster.region("Scene");
  await expect(scene).toContainText("ISR {n2, n3, n4}");
  await expect(scene).toContainText(`proposed {n2, n3} in entry ${last}`);
  const watermark = scene.getByRole("group", { name: /^orders-1, high watermark \d+$/ });
  const high = Number(/\d+$/.exec(await labelOf(watermark))?.[0]);
  for (const [node, end] of [
    ["n2", high + 1],
    ["n3", high + 1],
    ["n4", high],
  ] as const) {
    const name = new RegExp(`^${node}: log end offset ${end}, `);
    await expect(scene.getByRole("group", { name })).toBeVisible();
  }
  await expect(cluster.requests().first()).toContainText("acks=all");
  await expect(cluster.requests().first()).toContainText(
    `waiting for entry ${last} (ISR without n4)`,
  );

  // Time and events.
  await expect(cluster.region("Time")).toContainText("n4 lost power");
  for (const text of ["n4 lost power.", `n2 proposed entry ${last} (isr).`]) {
    await expect(cluster.events().filter({ hasText: text })).not.toHaveCount(0);
  }
  const listedCount = await cluster.events().count();
  await page.getByRole("button", { name: "Tools", exact: true }).click();
  await page.getByRole("tab", { name: "Events" }).click();
  await page.getByRole("switch", { name: "Routine" }).uncheck();
  await expect(cluster.events().filter({ hasText: "n4 lost power." })).toHaveCount(1);
  // The list has room for this older event only without the routine ones.
  await expect(cluster.events().filter({ hasText: "The scenario isolated n5." })).toHaveCount(1);
  expect(await cluster.events().count()).toBeLessThan(listedCount);

  await page.keyboard.press("Escape");

  // The headline's reason is behind its Why? button.
  await page.getByRole("button", { name: "Why? Explain the headline" }).click();
  await expect(page.getByRole("heading", { level: 1 })).toContainText(
    `Why is entry ${last} of term 3 not committed?`,
  );

  // The disk with the torn write.
  await cluster.showDisk("n4");
  await expect(cluster.disk()).toContainText(/torn/);
});

test("a hovered object is highlighted in every panel", async ({ cluster, page }) => {
  await cluster.open(ADDRESS);
  const name = /^entry \d+ of term 3 on n1, in memory/;
  const entry = cluster.logRow("n1").getByRole("img", { name });
  const lit = () =>
    page.evaluate(() => document.querySelectorAll(".lit, [data-lit], .stroke-ink.w2").length);
  const before = await lit();
  await entry.hover();
  await expect.poll(lit).toBeGreaterThan(before + 2);
  const during = await lit();
  await page.mouse.move(0, 0);
  await expect.poll(lit).toBeLessThan(during);
});
