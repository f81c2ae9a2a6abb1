import { expect, test, type Cluster } from "./cluster.ts";

test("a torn write is truncated on restart, and the node catches up", async ({ cluster, page }) => {
  await cluster.open();
  const leader = await cluster.partitionLeader("orders-0");
  const follower = await otherThan(cluster, leader);
  await cluster.showDisk(follower);
  await page.getByRole("button", { name: "Tear the next write" }).click();
  await cluster.produce({ to: leader, partition: "orders-0", key: "k1", value: "torn" });
  await cluster.showDisk(follower);

  await expect(cluster.node(follower)).toHaveAccessibleName(/ without power /);
  await expect(cluster.diskRecords().last()).toHaveAccessibleName(/^torn record \d+/);
  await expect(cluster.disk()).toContainText("Recovery truncates a torn tail.");

  await cluster.restart(follower);
  await expect(cluster.disk()).toContainText(/truncated a torn tail of \d+ byte/);
  await expect(cluster.diskRecords().last()).not.toHaveAccessibleName(/torn/);
  await cluster.runFast();
  await expect(cluster.requests().first()).toContainText("offset 0");
  await expectCaughtUp(cluster, follower);
  await page.keyboard.press("d");
  await expect(cluster.disk()).toBeHidden();
});

test("a flipped bit is detected on restart, and the node can be repaired", async ({ cluster }) => {
  await cluster.open();
  await cluster.runFast();
  const { name: leader } = await cluster.leader();
  const follower = await otherThan(cluster, leader);
  await cluster.showDisk(follower);
  await cluster.diskRecords().nth(5).click();
  await cluster.disk().getByRole("gridcell").nth(40).click();
  await cluster
    .disk()
    .getByRole("button", { name: /^Flip a bit of byte / })
    .click();
  await expect(cluster.disk()).toContainText(`${follower} has not noticed`);

  await cluster.kill(follower);
  await expect(cluster.node(follower)).toHaveAccessibleName(/ without power /);
  await cluster.restart(follower);
  await expect(cluster.node(follower)).toHaveAccessibleName(/stopped, log corrupt/);
  await expect(cluster.disk()).toContainText("does not serve or vote until it is repaired");

  await cluster
    .disk()
    .getByRole("button", { name: `Repair ${follower}` })
    .click();
  for (const what of ["is a learner.", "is a voter again."]) {
    await expect(cluster.events().filter({ hasText: `${follower} ${what}` })).toHaveCount(1);
  }
  await expect(cluster.node(follower)).toHaveAccessibleName(/, follower in term /);
  await expectCaughtUp(cluster, follower);
});

test("a disk that cannot be replaced names the group that needs it, and the fix", async ({
  cluster,
  page,
}) => {
  await cluster.open();
  await cluster.createTopic("pair", { replicationFactor: 2, replicationMode: "raft" });
  await cluster.wipeDisk("n2");
  await cluster.restart("n2");
  await cluster.runFor(10);
  await page.getByRole("button", { name: /^Why/ }).first().click();
  await expect(
    page
      .getByText(/found that its disk.*group of pair-0 without a majority.*"delete-topic pair"/)
      .filter({ visible: true })
      .last(),
  ).toBeVisible();
});

test("a node with an outdated disk stays out of service until a majority can replace the disk", async ({
  cluster,
  page,
}) => {
  await cluster.open();
  await cluster.runFast();
  const { name: leader } = await cluster.leader();
  const follower = await otherThan(cluster, leader);
  const third = await otherThan(cluster, follower);
  await cluster.showDisk(follower);
  const menu = cluster.disk().getByRole("button", { name: `${follower}’s disk` });
  const restore = page.getByRole("menuitem", { name: /^Restore an old disk/ });
  const more = page.getByRole("menuitem", { name: "More…" });
  await menu.click();
  await more.click();
  await expect(page.getByRole("menuitem", { name: /^Back up disk/ })).toBeVisible();
  await expect(restore).toBeHidden();
  await page.keyboard.press("Tab");
  await cluster.backUpDisk(follower);
  const write = await cluster.produce({ partition: "orders-0", key: "k1", value: "kept" });
  expect((await write.result()).offset).toBe(0);

  await cluster.kill(third);
  await cluster.showDisk(follower);
  await menu.click();
  await more.click();
  await restore.click();
  await expect(cluster.node(follower)).toHaveAccessibleName(/ without power .*, disk restored/);
  await cluster.restart(follower);
  await expect(cluster.node(follower)).toHaveAccessibleName(/, out of service/);
  await expect(cluster.disk()).toContainText("outdated");

  await cluster.restart(third);
  await expectReplaced(cluster, follower);
  const read = await cluster.readBack("orders-0");
  expect((await read.result()).records).toEqual([{ offset: 0, key: "k1", value: "kept" }]);
});

test("the Disk scene shows a loading state, and its controls do not move", async ({
  cluster,
  page,
}) => {
  await cluster.open();
  // Hold back the page's requests to its worker, so that the disk's contents cannot arrive yet.
  const held = await page.evaluateHandle(() => {
    const worker = Worker.prototype as { postMessage: (this: Worker, message: unknown) => void };
    const post = worker.postMessage;
    const queue: (() => void)[] = [];
    worker.postMessage = function (message) {
      queue.push(() => post.call(this, message));
    };
    return {
      release(): void {
        worker.postMessage = post;
        for (const send of queue) send();
      },
    };
  });
  await page.keyboard.press("d");
  await expect(cluster.disk()).toContainText("Reading the disk…");
  await held.evaluate((requests) => requests.release());
  await expect(cluster.diskRecords().first()).toBeVisible();
  await expect(cluster.disk()).not.toContainText("Reading");

  const tear = page.getByRole("button", { name: "Tear the next write" });
  const before = await tear.boundingBox();
  await tear.click();
  await expect(tear).toBeDisabled();
  expect(await tear.boundingBox()).toEqual(before);
});

test("every field of a hard state record is visible", async ({ cluster }) => {
  await cluster.open();
  await cluster.showDisk("n3");
  await cluster.pauseTime();
  await cluster
    .diskRecords()
    .filter({ hasText: /^state$/ })
    .last()
    .click();
  for (const name of ["term", "vote", "commit", "header crc", "end mark"]) {
    await expect(
      cluster
        .disk()
        .getByRole("term")
        .filter({ hasText: new RegExp(`^${name}$`) }),
    ).toBeInViewport({ ratio: 1 });
  }
});

test("the log shows which entries a snapshot covers", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.showDisk("n3");
  await page.getByRole("button", { name: "Take a snapshot" }).click();
  await cluster.runFor(1);
  const snapshot = cluster.region("Log").getByRole("img", { name: /^n3’s snapshot: / });
  await cluster.showPanel("Partitions");
  await expect(snapshot).toHaveAccessibleName(
    /: up to entry \d+ of term 1, members n1, n2, n3; 1 taken/,
  );
});

test("a slider previews what a restart would recover after a power loss at any byte", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.showDisk("n3");
  await cluster
    .disk()
    .getByRole("button", { name: "Power loss: preview recovery at any byte" })
    .click();
  const slider = cluster.disk().getByRole("slider", { name: "power lost after byte" });
  const result = cluster.disk().getByRole("status");
  await expect(result).toHaveText(/^(\d+) of \1 records recovered$/);
  const [whole = 0] = numbersIn(await result.textContent());

  await slider.focus();
  await page.keyboard.press("ArrowLeft");
  await expect(result).toHaveText(new RegExp(`^${whole - 1} of ${whole} records, \\d+ B torn$`));
  await expect(cluster.disk().getByRole("gridcell", { selected: true })).toHaveCount(1);
  await page.keyboard.press("Home");
  await expect(result).toHaveText(`0 of ${whole} records recovered`);
});

const numbersIn = (text: string | null): number[] => (text?.match(/\d+/g) ?? []).map(Number);

const NODES = ["n1", "n2", "n3"];

async function otherThan(cluster: Cluster, node: string): Promise<string> {
  const { name: leader } = await cluster.leader();
  return NODES.find((name) => name !== node && name !== leader)!;
}

async function expectReplaced(cluster: Cluster, name: string): Promise<void> {
  for (const what of ["is out of service.", "is a learner.", "is a voter again."]) {
    await expect(
      cluster
        .events()
        .filter({ hasText: `${name} ${what}` })
        .first(),
    ).toBeAttached();
  }
  await expectCaughtUp(cluster, name);
}

async function expectCaughtUp(cluster: Cluster, name: string): Promise<void> {
  await expect
    .poll(async () => {
      const { name: leader } = await cluster.leader();
      return (await cluster.logFacts(name)) === (await cluster.logFacts(leader));
    })
    .toBe(true);
}
