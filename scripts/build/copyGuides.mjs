/** Copies the guides into the package, because the repository has no public URL that could be linked instead. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { root } from "../install.mjs";

/** Maps each guide's path in the repository to its name in the package's `docs` directory. */
const GUIDES = new Map([
  ...readdirSync(join(root, "docs"))
    .filter((name) => name.endsWith(".md"))
    .map((name) => [`docs/${name}`, name]),
  ["e2e/README.md", "playwright.md"],
]);

/** Matches code first, so that links are rewritten only in prose. */
const CODE_OR_LINK = /^```[^]*?^```$|`[^`\n]*`|\[([^\][]*)\]\((?![a-z]+:)([^)\s#]+)(#[^)\s]*)?\)/gm;

/** Links are adjusted to the package's layout. A link to a file that is not in the package becomes text. */
export function copyGuides(folder) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  for (const [path, name] of GUIDES) {
    const guide = readFileSync(join(root, path), "utf8");
    const relinked = guide.replace(CODE_OR_LINK, (match, text, link, anchor = "") => {
      if (link === undefined) return match;
      const target = packagedLink(posix.join(posix.dirname(path), link));
      return target === null ? text : `[${text}](${target}${anchor})`;
    });
    writeFileSync(join(folder, name), relinked);
  }
}

function packagedLink(path) {
  return isPackaged(path) ? path.replace("core/", "../") : (GUIDES.get(path) ?? null);
}

/** Whether the package contains this file of the repository unchanged. */
export function isPackaged(path) {
  return /^core\/((.+\/)?README\.md|examples\/(broker|keyValueStore)\.ts)$/.test(path);
}
