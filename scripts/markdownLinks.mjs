import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import Slugger from "github-slugger";

const FENCED_CODE = /^```[^]*?^```$/gm;
/** Matches code first, so that only links in prose have a target. */
const CODE_OR_LINK = /^```[^]*?^```$|`[^`\n]*`|\[((?:[^\][]|\[[^\][]*\])*)\]\(([^)\s]+)\)/gm;

/**
 * Replaces the target of each link and image. A link whose new target is null becomes text.
 *
 * @param {string} markdown
 * @param {(target: string) => string | null} replace
 * @returns {string}
 */
export function replaceLinks(markdown, replace) {
  return markdown.replace(CODE_OR_LINK, (match, label, target) => {
    if (target === undefined) return match;
    const [text, replaced] = [replaceLinks(label, replace), replace(target)];
    return replaced === null ? text : `[${text}](${replaced})`;
  });
}

/**
 * @param {string} markdown
 * @returns {string[]}
 */
export function linksOf(markdown) {
  const links = [];
  replaceLinks(markdown, (target) => {
    links.push(target);
    return target;
  });
  return links;
}

export const isRelative = (/** @type {string} */ link) => !/^[a-z]+:/.test(link);

/**
 * The relative links of a Markdown file that lead to no file, or to no heading in it.
 *
 * @param {string} file
 * @returns {string[]}
 */
export function brokenLinks(file) {
  return linksOf(readFileSync(file, "utf8"))
    .filter(isRelative)
    .filter((link) => !exists(link.startsWith("#") ? file : dirname(file), link));
}

/**
 * Whether a link such as "lab.md#time" or "api/index.html#units" leads somewhere from `base`.
 *
 * @param {string} base
 * @param {string} link
 * @returns {boolean}
 */
export function exists(base, link) {
  const [path, anchor] = link.split("#");
  const file = join(base, path);
  if (!existsSync(file)) return false;
  if (anchor === undefined) return true;
  const text = readFileSync(file, "utf8");
  if (file.endsWith(".html")) return text.includes(`id="${anchor}"`);
  const slugger = new Slugger();
  const headings = text.replace(FENCED_CODE, "").match(/(?<=^#+ ).*/gm) ?? [];
  return headings.some((heading) => slugger.slug(heading) === anchor);
}
