import type { Locator, Page } from "@playwright/test";
import { expectNoAxeViolations } from "./axe.ts";
import { expect, test } from "./cluster.ts";
import { settled } from "./input.ts";
import { expectReplayed } from "./replayed.ts";
import { replayedHash } from "./runningBrokers.ts";
import { slowExpect } from "./slowExpect.ts";

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const headline = (page: Page) => page.getByRole("heading", { level: 1 });
const inbox = (page: Page, node: string) => page.getByRole("group", { name: `Inbox of ${node}` });
const deliver = (times: number): string[] => Array(times).fill("Deliver all");
const deliverTo = (...nodes: number[]) => nodes.map((node) => `Deliver all to n${node}`);

const TO_PANEL_C = [
  ["Time out n1", ...deliver(6), "Send a record", ...deliverTo(2), "Drop all"],
  ["Kill the leader", "Time out n5", ...deliver(2), "Drop all"],
  ["Kill the leader", "Restart n1", "Time out n1", "Time out n1", ...deliver(2)],
  deliverTo(2, 3, 1, 3, 1),
].flat();
const N5_CAMPAIGNS = ["Drop all", "Kill the leader", "Restart n5", "Time out n5", "Time out n5"];

async function tabAndEnter(target: Locator): Promise<void> {
  const { keyboard } = target.page();
  const element = await target.elementHandle();
  const nextKey = () =>
    element.evaluate((one) => {
      const focused = document.activeElement!;
      if (one === focused) return "Enter";
      return focused.compareDocumentPosition(one) & Node.DOCUMENT_POSITION_FOLLOWING
        ? "Tab"
        : "Shift+Tab";
    });
  for (let key = ""; key !== "Enter";) await keyboard.press((key = await nextKey()));
}

async function take(page: Page, names: string[], press = (target: Locator) => target.click()) {
  for (const name of names) {
    await press(button(page, name));
    await settled(page);
  }
}

for (const [way, press] of [
  ["clicks", undefined],
  ["keyboard", tabAndEnter],
] as const) {
  test(`stages both endings of Figure 8 by ${way}`, async ({ cluster, page }) => {
    test.slow();
    await cluster.open("?scenario=paper-manual&speed=10");
    await take(page, TO_PANEL_C, press);
    await expect(headline(page)).toHaveText("Record a is on a majority, but not committed.");
    const panelC = await cluster.link();

    await take(page, [...N5_CAMPAIGNS, ...deliver(10)], press);
    await expect(cluster.entries("n3").nth(1)).toHaveAccessibleName(
      /of term 2 on n3, committed: no-op/,
    );
    expect(replayedHash(await cluster.link())).toBe(await cluster.hash());

    await cluster.open(panelC.replace("?", "?speed=10&"));
    await take(page, [...deliverTo(3, 1), ...N5_CAMPAIGNS, ...deliver(2)], press);
    await expect(headline(page)).toHaveText("n5 has received 2 votes and needs 3.");
    await expect(cluster.entries("n3").nth(1)).toHaveAccessibleName(/of term 1 .*record a/);
  });
}

test("takes one click to force an election, append a record or read a message, and two to drop one", async ({
  cluster,
  page,
}) => {
  await cluster.open("?scenario=paper&paused=1");
  await take(page, ["Time out n4"]);
  await cluster.runFor(0.6);
  expect(await cluster.leader()).toMatchObject({ name: "n4", term: 1 });
  await take(page, ["Send a record"]);
  await cluster.runFor(0.07);
  await expect(
    cluster.region("Ready").getByRole("button", { name: /of n4.*Persist entry 2/ }),
  ).toBeVisible();
  await cluster.region("Inboxes").getByRole("button", { name: "append 2 from n4" }).first().click();
  await slowExpect(headline(page)).toHaveText(/^This append would add entry 2/);
  await take(page, ["Drop"]);
  await expect(headline(page)).toHaveText("This append was dropped.");
  await cluster.runFor(1);
  await expect(cluster.requests().first()).toContainText("Record a to n4: committed");
  await expect(cluster.requests().first()).toContainText("offset 0");
});

test("selects a message while it moves", async ({ cluster, page }) => {
  await cluster.open("?scenario=paper&speed=0.1");
  await button(page, "Time out n1").click();
  // Presses the first painted pixel of the canvas, within the frame that shows it.
  await page.waitForFunction(() => {
    const canvas = document.querySelector<HTMLCanvasElement>(".ring canvas")!;
    const { data } = canvas.getContext("2d")!.getImageData(0, 0, canvas.width, canvas.height);
    const at = Math.floor(data.findIndex((byte) => byte > 0) / 4);
    const { left, top } = canvas.getBoundingClientRect();
    const [clientX, clientY] = [left + (at % canvas.width), top + at / canvas.width];
    if (at >= 0)
      document
        .elementFromPoint(clientX, clientY)!
        .dispatchEvent(new PointerEvent("pointerdown", { clientX, clientY, bubbles: true }));
    return location.search.includes("select=message");
  });
  await slowExpect(page.getByRole("group", { name: "Source code" })).toBeVisible();
  await expect(button(page, "Play")).toBeVisible();
});

test("reads an inbox and a decision through the fixture", async ({ cluster, page }) => {
  await cluster.open("?scenario=figure-8");
  await cluster.restart("n5");
  const [append] = await cluster.inbox("n5");
  expect(append).toMatchObject({
    name: "AppendEntries",
    from: "n1",
    fields: { prevLogIndex: 2, prevLogTerm: 1 },
  });
  const outcome = {
    decision: { kind: "appendRejected", ownTerm: 2 },
    rules: { consistency: "failed" },
    response: { success: false },
  };
  expect(await cluster.decision(append!)).toMatchObject({ ...outcome, state: "inFlight" });
  expect(await cluster.deliver(append!)).toMatchObject({ ...outcome, state: "delivered" });
  await cluster.undo();
  expect(await cluster.inbox("n5")).toEqual([append]);

  await cluster.duplicateMessage(append!);
  await cluster.heartbeat("n1");
  await cluster.heartbeat("n1");
  expect(await cluster.inbox("n5")).toHaveLength(4);
  await inbox(page, "n5")
    .getByRole("button", { name: /more for n5/ })
    .click();
  await page
    .getByRole("menuitem", { name: /heartbeat from n1/ })
    .last()
    .click();
  await slowExpect(cluster.region("Rules")).toContainText(
    "Beyond Figure 2: A heartbeat has no prevLogIndex",
  );
  await expectReplayed(cluster);

  await cluster.setManual(false);
  await cluster.runFor(1);
  expect(await cluster.logFacts("n5")).toBe("3 entries, commit 3");
});

test("gives the same run whether or not each step has finished playing", async ({
  cluster,
  page,
}) => {
  const names = ["Time out n2", ...deliver(3)];
  await cluster.open("?scenario=paper-manual&speed=10");
  await take(page, names);
  const hash = await cluster.hash();
  await cluster.open("?scenario=paper-manual&speed=0.05");
  for (const name of names) await button(page, name).click();
  await settled(page);
  expect(await cluster.hash()).toBe(hash);
});

test("follows the group that a record is sent to, and keeps it in the address", async ({
  cluster,
  page,
}) => {
  await cluster.open("?scenario=paper&raft=metadata&paused=1");
  await cluster.runFor(3);
  await expect(cluster.region("Inboxes")).toBeHidden();
  await take(page, ["Send a record"]);
  await cluster.runFor(1);
  await expect(cluster.entries("n1").last()).toHaveAccessibleName(/committed: record a/);
  await cluster.follow("metadata");
  expect(await cluster.link()).toContain("raft=metadata");
  await page.reload();
  await slowExpect(page.getByRole("combobox", { name: "Raft group" })).toHaveValue("metadata");
});

for (const [query, text] of [
  ["raft=users-7", 'follows the Raft group "users-7", which does not exist'],
  ["select=message:99999", 'selects "message:99999", which does not exist'],
]) {
  test(`opens the overview for ${query}, and says why`, async ({ cluster, page }) => {
    await cluster.open(`?${query}&scenario=figure-8`);
    await slowExpect(page.getByText(text!)).toBeVisible();
    await slowExpect(inbox(page, "n3")).toContainText("append 3");
  });
}

test("works in an embedded page, without accessibility violations", async ({ cluster, page }) => {
  await cluster.open("?scenario=figure-8&embed=1&panels=cluster,log,partitions,time");
  await take(page, deliverTo(3));
  await expectNoAxeViolations(page);
  await inbox(page, "n1")
    .getByRole("button", { name: /^ack 3/ })
    .click();
  await slowExpect(cluster.region("Rules")).toBeVisible();
  await expectNoAxeViolations(page);
  await take(page, ["Deliver to n1"]);
  await expect(headline(page)).toHaveText("This ack committed entry 3.");
});

test("ends the first visit with two scenarios that link to each other", async ({ page }) => {
  await page.goto("/?lesson=first-visit&step=4-result");
  await slowExpect(page.getByText("n1 elected")).toBeVisible();
  await expect(page.getByText("all nodes lost power")).toBeHidden();
  await button(page, "Raft as in the paper").click();
  await button(page, "Try it with Kafka’s ISR").click();
  await slowExpect(button(page, "Try plain Raft")).toBeVisible();
  await expect(page).toHaveTitle(/^Kafka failover/);
  await button(page, "Try plain Raft").click();
  await slowExpect(page.getByRole("switch", { name: "Pre-vote" })).not.toBeChecked();
});

test("opens a message from the diagram of an answer", async ({ cluster, page }) => {
  await cluster.open("?scenario=figure-8");
  await button(page, "Why? Explain the headline").click();
  await page.locator('.subject [data-ref^="message:"]').getByText("ack 2", { exact: true }).click();
  await slowExpect(headline(page)).toHaveText("This ack did not let n1 commit entry 2.");
});

test("reads, resends and changes the voters through the fixture", async ({ cluster }) => {
  await cluster.open("?scenario=paper-manual&speed=10");
  await cluster.timeOut("n1");
  await cluster.deliverUntilQuiet();

  await cluster.produce({ partition: "orders-0", key: "a", value: "1", idempotent: true });
  await cluster.resend();
  await cluster.deliverUntilQuiet();
  expect(await cluster.readRecord("n1", "readIndex")).toMatchObject({ state: "confirming" });
  await cluster.deliverUntilQuiet();
  expect(await cluster.lastRead()).toMatchObject({ record: { offset: 0, key: "a" } });

  await cluster.setVoters("n1", "n4", "n5");
  await cluster.deliverUntilQuiet();
  expect(await cluster.members()).toMatchObject({ voters: ["n1", "n4", "n5"] });
  await expect(cluster.setVoters(1, 8)).rejects.toThrow("There is no node n8.");
  expect(await cluster.adminCommand("list-partitions")).toContain("orders");
  expect(await cluster.inbox("n1")).toEqual([]);
});

test("shows no Kafka words on the paper's screens", async ({ cluster, page }) => {
  const kafka =
    /.*(orders|topic|(?<!network )partition|broker|acks=|offset|produce|consume|idempot|(?<!Kafka’s )ISR|metadata|controller|watermark|[A-Z]_[A-Z]).*/gi;
  await cluster.open("?scenario=figure-7&speed=10");
  for (const command of [
    "Show the overview",
    "Send a record",
    "Deliver until quiet",
    "Show the client",
    "Show voters, network and timers",
    "Find an event",
    "Show all events",
    "Show the Log scene",
    "Show the Ready scene",
    "Show the Disk scene",
    "Show metrics",
  ]) {
    await cluster.runCommand(command);
    if (command === "Show all events") await expect(cluster.region("All events")).toBeVisible();
    expect.soft((await page.locator("main").innerText()).match(kafka), command).toBeNull();
  }
});
