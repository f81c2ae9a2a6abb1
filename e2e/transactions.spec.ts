import { expect, test } from "./cluster.ts";
import { expectReplayed } from "./replayed.ts";

test("the Lab commits and aborts transactions, which a KIP-848 group reads", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.showPanel("Clients");
  const clients = cluster.region("Clients");
  const action = (name: string) => cluster.region("Actions").getByRole("button", { name });
  const press = (name: string) => action(name).click();
  const drawn = (name: string | RegExp) => cluster.region("Scene").getByRole("button", { name });
  const runUntilDrawn = (name: string | RegExp) => cluster.runUntil(() => drawn(name).isVisible());

  await clients.getByRole("button", { name: "Start transactional producer" }).click();
  await expect(action("Begin")).toBeVisible();
  await expect(action("Commit")).toBeHidden();
  await cluster.showPanel("Clients");
  await page.getByRole("button", { name: "Change: Consumer", exact: true }).click();
  await clients.getByRole("checkbox", { name: "KIP-848" }).check();
  await clients.getByRole("checkbox", { name: "read_committed" }).check();
  await clients.getByRole("button", { name: "Start consumer" }).click();
  await cluster.runCommand("Show the Transaction scene");

  await press("Begin");
  await press("Send a to orders-0");
  await runUntilDrawn("orders-0. Records: a open. Last stable offset 0.");
  await press("Abort");
  await runUntilDrawn(/orders-0. Records: a aborted, ABORT.* Last stable offset 2/);

  await press("Begin");
  await press("Send b to orders-0");
  await press("Send c to orders-1");
  await runUntilDrawn("orders-1. Records: c open.");
  await expect(drawn("Consumer c3")).toHaveAccessibleName(/has read nothing$/);
  await press("Commit");
  await runUntilDrawn(/^Consumer c3.* has read, (b, c|c, b)$/);
  await expect(drawn("orders-1. Records: c committed, COMMIT")).toBeVisible();
  await expect(
    cluster.events().filter({ hasText: "You asked c2 to commit its transaction." }),
  ).toHaveCount(1);

  await cluster.showPanel("Clients");
  await expect(cluster.region("Group readers")).toContainText("stable, KIP-848, epoch");
  await expect(page.getByRole("group", { name: "Internal topics" })).toContainText("Internal");
  await cluster.runCommand("Show the Group scene");
  await expect(page.getByRole("img", { name: "orders-0: c3 reads" })).toBeVisible();
  await expectReplayed(cluster);
});

test("on a phone, each partition's name is clear of its leader's mark", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.showPanel("Clients");
  await page.getByRole("button", { name: "Start transactional producer" }).click();
  await cluster.runFor(3);
  await page.setViewportSize({ width: 390, height: 844 });
  const scene = cluster.region("Scene");
  for (const name of ["orders-0", "orders-1", "orders-2"]) {
    const mark = scene.getByRole("button", { name: `leader of ${name}` }).locator(".mark-body");
    const label = scene.getByText(name, { exact: true });
    // The marks slide to their places in the narrow layout.
    await expect(async () => {
      const [above, below] = [(await mark.boundingBox())!, (await label.boundingBox())!];
      expect(Math.abs(above.x - below.x)).toBeLessThan(above.width);
      expect(above.y + above.height).toBeLessThanOrEqual(below.y);
    }).toPass({ timeout: 5_000 });
  }
});
