import type { Locator, Page } from "@playwright/test";
import { expect, test } from "./cluster.ts";
import { settled } from "./input.ts";

const button = (page: Page, name: RegExp): Locator => page.getByRole("button", { name }).first();

/** Records the new texts of the live regions that exist now; a screen reader may ignore later ones. */
async function listen(page: Page): Promise<() => Promise<string>> {
  const spoken = await page.evaluateHandle(() => {
    const texts: string[] = [];
    for (const region of document.querySelectorAll("[role=status]")) {
      const observer = new MutationObserver(() => texts.push(region.textContent));
      observer.observe(region, { subtree: true, childList: true, characterData: true });
    }
    return texts;
  });
  return async () => (await spoken.jsonValue()).join(" ");
}

/** Runs in the page. Sends the events that Chromium reports for a screen reader's press. */
function activate(control: HTMLElement): void {
  control.focus();
  for (const type of ["pointerdown", "mousedown", "pointerup", "mouseup", "click"]) {
    const detail = Number(type === "click");
    control.dispatchEvent(new PointerEvent(type, { bubbles: true, view: window, detail }));
  }
}

test("each step in Manual mode announces its headline, and so does Undo", async ({ page }) => {
  await page.goto("/?scenario=paper-manual");
  await expect(button(page, /^Time out n1/)).toBeVisible();
  for (const name of [/^Time out n1/, /^Deliver all$/, /^Deliver all$/, /^Drop all$/, /^Undo/]) {
    const heard = await listen(page);
    await button(page, name).press("Enter");
    await settled(page);
    await expect.poll(heard).toContain(await page.getByRole("heading", { level: 1 }).textContent());
    expect((await heard()).includes("You undid")).toBe(name.test("Undo"));
  }
});

test("Space chooses an answer, and the result and the next step are announced", async ({
  page,
}) => {
  await page.goto("/?lesson=first-visit&step=2");
  const answer = page.getByRole("radio", { name: /^Two/ });
  await answer.press("Space");
  await expect(answer).toBeChecked();
  const heard = await listen(page);
  await page.keyboard.press("Enter");
  await expect.poll(heard, { timeout: 60_000 }).toContain("Correct. Record a is acknowledged.");
  await page.keyboard.press("Enter");
  await expect.poll(heard).toContain("Now break the cluster.");
});

test("a button keeps the focus after a screen reader's press, but not after a click", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const next = button(page, /^Next event/);
  await next.click();
  await expect(next).not.toBeFocused();
  await next.evaluate(activate);
  await expect(next).toBeFocused();
});

test("the focused time slider keeps its spoken value until a pause or a seek", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const slider = page.getByRole("slider", { name: "Time" });
  const nowMs = async (): Promise<number> => Number(await slider.getAttribute("aria-valuenow"));
  const lagMs = (): Promise<number> =>
    slider.evaluate(
      ({ ariaValueNow, ariaValueText }) =>
        Number(ariaValueNow) - 1_000 * Number.parseFloat(ariaValueText!),
    );
  for (const key of ["Space", "Home"]) {
    const startMs = await nowMs();
    await slider.press("Space");
    await expect.poll(nowMs).toBeGreaterThan(startMs + 200);
    expect(await lagMs()).toBeGreaterThan(150);
    await slider.press(key);
    await expect.poll(async () => Math.abs(await lagMs())).toBeLessThan(2);
  }
});

test("each result of a failover, a restart and a move is announced once", async ({
  cluster,
  page,
}) => {
  await cluster.open("?scenario=three-brokers&paused=1&speed=1");
  const results = page
    .getByRole("list", { name: "Since the last action" })
    .locator("li > span:not(:empty)")
    .or(page.getByRole("heading", { level: 1 }));
  for (const [command, last] of [
    ["Power off n2", /^n2 left three ISRs/],
    ["Restart n2", /^n2 joined three ISRs/],
    ["Add a node", /^n4 is a voter/],
    ["Move orders-0 to n2, n3, n4", /^orders-0 has moved/],
  ] as const) {
    const heard = await listen(page);
    await page.keyboard.press("Control+k");
    await page.getByRole("listbox").waitFor();
    await page.keyboard.insertText(command);
    await expect(page.getByRole("option").first()).toContainText(command.slice(0, 10));
    await page.keyboard.press("Enter");
    await cluster.resumeTime();
    await expect(results.filter({ hasText: last })).toBeVisible({ timeout: 60_000 });
    // Long enough for the headline to settle on the main result.
    const untilSeconds = (await cluster.seconds()) + 3;
    await expect.poll(() => cluster.seconds(), { timeout: 60_000 }).toBeGreaterThan(untilSeconds);
    await cluster.pauseTime();
    for (const result of await results.allTextContents()) {
      await expect.poll(async () => (await heard()).split(result).length - 1, result).toBe(1);
    }
    expect(await heard()).not.toContain("expires in");
  }
});
