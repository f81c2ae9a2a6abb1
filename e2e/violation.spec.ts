import { expect, test } from "./cluster.ts";

const RULE = "Acknowledged records are kept";

test("a lying disk causes an invariant violation, and the page shows which invariant failed and when", async ({
  cluster,
  page,
}) => {
  await cluster.open("?scenario=lying-disk");
  const chip = page.getByRole("button", { name: `Violated: ${RULE}` });
  await expect(chip).toBeVisible();
  const picture = cluster.region("Cluster");
  await expect(picture).toContainText(`The invariant “${RULE}” was violated.`);
  const reason =
    "n1 acknowledged offset 0 of orders-0, but n1, its leader in epoch 0, has nothing there.";
  await expect(picture).toContainText(reason);
  await expect(cluster.events().first()).toContainText(RULE);
  await expect(cluster.region("Time")).toContainText("invariant violated");

  // The partition's logs show the violation.
  const copy = (name: string, end: number) =>
    cluster
      .region("Partitions")
      .getByRole("group", { name: /^orders-0, / })
      .getByLabel(new RegExp(`^${name}: log end offset ${end}, `));
  await expect(copy("n1", 0)).toBeVisible();
  await expect(copy("n2", 1)).toBeVisible();

  await chip.click();
  await expect(page.getByText(`${reason} The run stopped at 6.900 s.`)).toBeVisible();
  await page.keyboard.press("Escape");

  // The run ends at the violation; before it, all invariants hold that the lying disk has not waived.
  await page.getByRole("button", { name: "Play", exact: true }).click();
  const notice = page
    .getByRole("status")
    .filter({ hasText: "An invariant violation ends the run." });
  await expect(notice).toBeVisible();
  expect(await cluster.seconds()).toBe(6.9);
  await cluster.at(6.5);
  await expect(
    page.getByRole("button", { name: /^\d+ invariants waived, \d+ hold$/ }),
  ).toBeVisible();
  await expect(cluster.requests().first()).toContainText("offset 0");
});
