/** Copies the manual's Markdown into the package, because the repository has no public URL that could be linked instead. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { IMAGES, PAGES, readRelinked } from "../manual/pages.mjs";

export function copyGuides(folder) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  for (const path of PAGES) writeFileSync(join(folder, basename(path)), readRelinked(path, locate));
}

function locate(path) {
  if (PAGES.includes(path)) return basename(path);
  if (path.startsWith(IMAGES)) return path.replace("docs/", "../dist/page/manual/");
  return isPackaged(path) ? path.replace("core/", "../") : null;
}

/** Whether the package contains this file of the repository unchanged. */
export function isPackaged(path) {
  return /^core\/((.+\/)?README\.md|examples\/(broker|keyValueStore)\.ts)$/.test(path);
}
