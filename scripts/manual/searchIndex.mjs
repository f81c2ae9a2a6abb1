import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ensurePackages, fail, startTool } from "../install.mjs";

/** Pagefind's other user interfaces, and its support for other languages. */
const UNUSED = /^pagefind-(ui|modular-ui|highlight)\.|^wasm\.unknown/;
/** The guides leave the methods to these pages of the API reference. Each has its title in the search results. */
const API_PAGES = {
  "api/interfaces/cluster.Cluster.html": "API reference: the test cluster",
  "api/classes/playwright.Cluster.html": "API reference: the Playwright fixture",
};
/** These parts of TypeDoc's pages repeat the members' names, and would fill the excerpts. */
const excludeSelectors = [
  ".tsd-page-title",
  ".tsd-signature",
  ".tsd-hierarchy",
  ".tsd-sources",
  ".tsd-tag",
];

/**
 * Indexes `site/manual` with Pagefind, and the methods in `site/api` if that is built. The files of an earlier index
 * stay, because an open page may still request them.
 *
 * @param {string} site
 */
export async function writeSearchIndex(site) {
  ensurePackages(import.meta.dirname);
  const { index, close } = await startTool("Pagefind", import.meta.dirname, async () => {
    const pagefind = await import("pagefind");
    return { ...(await pagefind.createIndex({ excludeSelectors })), close: pagefind.close };
  });
  const { errors } = await index.addDirectory({ path: join(site, "manual") });
  for (const [path, title] of existsSync(join(site, "api")) ? Object.entries(API_PAGES) : []) {
    const content = readFileSync(join(site, path), "utf8").replace(
      'class="col-content"',
      `data-pagefind-body data-pagefind-meta="title:${title}"`,
    );
    errors.push(...(await index.addHTMLFile({ url: `../${path}`, content })).errors);
  }
  if (errors.length > 0) fail(`Could not index the manual: ${errors.join("; ")}`);
  const out = join(site, "manual", "pagefind");
  for (const { path, content } of (await index.getFiles()).files) {
    if (UNUSED.test(path)) continue;
    mkdirSync(dirname(join(out, path)), { recursive: true });
    writeFileSync(join(out, path), content);
  }
  await close();
  const license = join(import.meta.dirname, "node_modules/pagefind/LICENSE/LICENSE");
  copyFileSync(license, join(out, "LICENSE.txt"));
}
