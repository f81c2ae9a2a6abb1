import { join } from "node:path";
import { ensurePackages, fail, root } from "../install.mjs";

/**
 * Builds the manual into `site/manual`, and installs its generator on first use. Exits with status 1 if a link is broken.
 *
 * @param {string} site
 */
export async function buildManual(site) {
  ensurePackages(join(root, "scripts", "manual"));
  const { findBrokenLinks, render } = await import("./render.mjs");
  const problems = findBrokenLinks(site);
  if (problems.length > 0) fail(problems.join("\n"));
  await render(join(site, "manual"));
}
