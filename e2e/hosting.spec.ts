import { readdirSync } from "node:fs";
import type { FrameLocator, Page } from "@playwright/test";
import { expect, test } from "./cluster.ts";
import { auditText } from "./lessonAudit.ts";

/** Opens a course page that has the focus, with the playground far below in a strict sandbox. */
async function openFramed(page: Page, address: string): Promise<FrameLocator> {
  const body = `<input autofocus><div style="height: 800px"></div>
    <iframe sandbox="allow-scripts allow-same-origin" width="1300" height="800" src="/${address}"></iframe>`;
  await page.route("/course.html", (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto("/course.html");
  return page.frameLocator("iframe");
}

test("no built file has a name that a host may hide", () => {
  expect(readdirSync("dist/assets").filter((name) => /^[_.]/.test(name))).toEqual([]);
});

test("the page links to the licenses of its code, its worker's and its font", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=7&paused=1");
  await page.keyboard.press("?");
  const href = await page.getByRole("link", { name: "Third-party notices" }).getAttribute("href");
  const notices = await (await page.request.get(href!)).text();
  for (const name of ["react-dom", "re2js", "sucrase", "@codemirror/view", "Inter", "etcd-io/raft"])
    expect(notices).toContain(`\n${name} `);
});

test("tabs merge their progress", async ({ page, context }) => {
  const other = await context.newPage();
  const stored = () => page.evaluate(() => localStorage.getItem("lessons"));
  await page.goto("/?lessons");
  const link = page.getByRole("link", { name: /^Torn writes/ }).first();
  await expect(link).toBeVisible();
  await other.goto("/?lesson=a-leader-is-elected");
  await expect.poll(stored).toBe("a-leader-is-elected?");
  await link.click();
  await expect.poll(stored).toBe("a-leader-is-elected? half-a-write?");
});

for (const [address, shown] of [
  ["?lessons=half-a-write", "Torn writes"],
  ["?workshop=up-to-date-check", "Show a hint"],
  ["?seed=7&paused=1&select=ready:n1", "Esc"],
] as const) {
  test(`a frame with ${address} neither takes the focus nor scrolls`, async ({ page }) => {
    const frame = await openFramed(page, address);
    await expect(frame.getByText(shown).first()).toBeVisible();
    await expect(page.locator("input")).toBeFocused();
    expect(await page.evaluate(() => scrollY)).toBe(0);
  });
}

test("in a sandbox, forms work, and a blocked link says so", async ({ page }) => {
  const frame = await openFramed(page, "?seed=7&select=admin");
  const url = () => page.frames()[1]!.url();
  await frame.getByRole("button", { name: "Send a record" }).click();
  await expect.poll(url).toContain("#run=");
  await frame.getByRole("button", { name: "Console", exact: true }).click();
  await frame.getByRole("combobox", { name: "command" }).press("Enter");
  await expect(frame.getByRole("log", { name: "Console output" })).toContainText("response from");
  await frame.getByRole("button", { name: "Run", exact: true }).focus();
  await page.keyboard.press("?");
  await frame.getByRole("link", { name: "Third-party notices" }).press("Enter");
  await expect(frame.getByRole("alert")).toContainText("This frame does not allow new tabs.");
});

test("at 200% zoom, the page scrolls and a scene's labels stay apart", async ({ page }) => {
  await page.setViewportSize({ width: 683, height: 325 });
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto("/?lesson=half-a-write");
  await expect(page.getByRole("radiogroup")).toBeVisible();
  expect((await page.locator("[data-scene]").boundingBox())?.height).toBeGreaterThan(280);
  expect((await auditText(page, 12)).filter((text) => text.startsWith("overlap"))).toEqual([]);
});

test("in forced colors, buttons keep their outlines and take the user's colors", async ({
  cluster,
  page,
}) => {
  await page.emulateMedia({ forcedColors: "active", colorScheme: "dark" });
  await cluster.open("?seed=7&paused=1&theme=light");
  await expect(page.locator(".mark-label").first()).toHaveCSS("forced-color-adjust", "none");
  await expect(page.locator("body")).toHaveCSS("background-color", "rgb(0, 0, 0)");
  await expect(page.locator(".button:not(.bare, .primary)").first()).toHaveCSS(
    "box-shadow",
    /inset/,
  );
});
