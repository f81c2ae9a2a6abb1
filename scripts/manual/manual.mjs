import { ensurePackages, fail, startTool } from "../install.mjs";
import { writeSearchIndex } from "./searchIndex.mjs";

/**
 * Builds the manual into `site/manual`, and installs its generator on first use. Exits with status 1 if a link is broken.
 *
 * @param {string} site
 */
export async function buildManual(site) {
  ensurePackages(import.meta.dirname);
  const { findBrokenLinks, render } = await startTool(
    "Eleventy",
    import.meta.dirname,
    () => import("./render.mjs"),
  );
  const problems = findBrokenLinks(site);
  if (problems.length > 0) fail(problems.join("\n"));
  await render(site);
  await writeSearchIndex(site);
}
