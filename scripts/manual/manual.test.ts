import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { INVARIANT_IDS } from "../../core/machines/options/invariantIds.ts";
import { root } from "../install.mjs";
import { brokenLinks, exists, linksOf, replaceLinks } from "../markdownLinks.mjs";
import { CONTENTS, PAGES } from "./pages.mjs";
import { withTables } from "./tables.ts";

const read = (path: string) => readFileSync(join(root, path), "utf8");

test.each(PAGES.filter((path) => read(path).includes("<!-- generated")))(
  "the generated tables of %s are current (REWRITE=1 updates them)",
  (path) => {
    const current = withTables(read(path));
    if (process.env["REWRITE"] === "1") writeFileSync(join(root, path), current);
    expect(read(path)).toBe(current);
  },
);

test("the manual lists each invariant once", () => {
  const listed = read("docs/invariants.md").match(/(?<=<br>`)[\w-]+/g)!;
  // Only the project's own searches check these, but stored runs may name them.
  const audits = [
    "admin-responses",
    "broker-lifecycle",
    "group-protocol",
    "requests-answered",
    "transaction-protocol",
  ];
  expect([...listed, ...audits].toSorted()).toEqual(INVARIANT_IDS.toSorted());
});

test("no setting is defined by its own name", () => {
  expect(withTables(read("docs/settings.md")).match(/default \S+ of topics/g)).toBeNull();
});

test("the contents link to every page", () => {
  const linked = linksOf(read(CONTENTS)).map((link) => basename(link));
  expect(PAGES.filter((path) => !linked.includes(basename(path)))).toEqual([CONTENTS]);
});

test("finds missing files, images and anchors, but ignores code", () => {
  const folder = mkdtempSync(join(tmpdir(), "chronik-links-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "b.md"), "## MIT's `lab` (6.824)\n```sh\n# comment\n```\n");
  writeFileSync(join(folder, "c.html"), '<h2 id="units">');
  writeFileSync(
    join(folder, "a.md"),
    `# Top
    [1](#top) [2](b.md#mits-lab-6824) [3](https://example.com/#x) \`[4](code.md)\`
    [5](#gone) [6](b.md#comment) [\`7\`
    wrapped](gone.md) [![8](gone.png)](b.md)`,
  );
  expect(brokenLinks(join(folder, "a.md"))).toEqual([
    "#gone",
    "b.md#comment",
    "gone.md",
    "gone.png",
  ]);
  expect([exists(folder, "c.html#units"), exists(folder, "c.html#unit")]).toEqual([true, false]);
});

test("a link without a new target becomes text", () => {
  const replaced = replaceLinks("[a](a.md), [b](b.md)", (link) =>
    link === "a.md" ? "a.html" : null,
  );
  expect(replaced).toBe("[a](a.html), b");
});
