import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fail, startTool } from "../install.mjs";

/** Pagefind's other user interfaces, and its support for other languages. */
const UNUSED = /^pagefind-(ui|modular-ui|highlight)\.|^wasm\.unknown/;

/**
 * Indexes `site/manual` with Pagefind.
 *
 * @param {string} site
 */
export async function writeSearchIndex(site) {
  const { index, close } = await startTool("Pagefind", import.meta.dirname, async () => {
    const pagefind = await import("pagefind");
    return { ...(await pagefind.createIndex()), close: pagefind.close };
  });
  const { errors } = await index.addDirectory({ path: join(site, "manual") });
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
