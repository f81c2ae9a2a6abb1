import type { Page } from "@playwright/test";
import { expect } from "vitest";

/** Searches the manual of `site` for a method that both `Cluster` types have. */
export async function expectSearchFindsMethods(page: Page, site: string): Promise<void> {
  await page.goto(`${site}/manual/`);
  await page.getByRole("button", { name: /Search/ }).click();
  await page.keyboard.insertText("expireMember");
  const links = page.getByRole("dialog").getByRole("link", { name: "expireMember" });
  const targets = () =>
    links.evaluateAll((all: HTMLAnchorElement[]) => all.map(({ href }) => href).toSorted());
  await expect
    .poll(targets)
    .toEqual([
      `${site}/api/classes/playwright.Cluster.html#expiremember`,
      `${site}/api/interfaces/cluster.Cluster.html#expiremember`,
    ]);
}
