import { expect, test } from "./cluster.ts";

test.use({ framesPerSecond: 10 });

test("a group's settings take one action for each change, and reject a value out of range", async ({
  cluster,
  page,
}) => {
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  await cluster.open("?scenario=failover&paused=1");
  await cluster.showPanel("Clients");
  await button("Change: Consumer").click();
  const records = page.getByRole("textbox", { name: "max.poll.records" });
  await records.fill("0");
  await records.press("Enter");
  await expect(
    page.getByText("max.poll.records must be a whole number from 1 to 10000, not 0."),
  ).toBeVisible();
  await records.fill("40");
  await records.press("Enter");
  await button("Settings of c2").click();
  await button("Add a consumer").click();
  await expect(button("Crash c3")).toBeVisible();
  await expect(records).toHaveValue("40");

  const slider = page.getByRole("slider", { name: "Work per record" });
  const work = page.getByRole("textbox", { name: "Work per record" });
  const { x, y, width, height } = (await slider.boundingBox())!;
  await page.mouse.move(x + 8, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x + width, y + height / 2, { steps: 8 });
  await expect(page.getByText("40 records × 2000 ms = 80 s, over the 6 s")).toBeVisible();
  await page.mouse.up();
  await expect(page.getByText("You set c2 and c3 to 2000 ms per record.").first()).toBeVisible();
  await button("Undo").click();
  await expect(work).toHaveValue("0");

  await slider.press("End");
  await page.keyboard.press("Tab");
  await expect(page.getByText("You set c2 and c3 to 2000 ms per record.").first()).toBeVisible();
  await page.getByRole("combobox", { name: "Consumers to change" }).selectOption("c2");
  await work.fill("7");
  await work.press("Enter");
  await expect(page.getByText("You set c2 to 7 ms per record.").first()).toBeVisible();
  await page.getByRole("combobox", { name: "Consumers to change" }).selectOption("All");
  await expect(work).toHaveAttribute("placeholder", "mixed");
  await expect(work).toHaveValue("");
});
