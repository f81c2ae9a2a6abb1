import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { RELEASE } from "../../core/run/release.ts";
import { root } from "../../scripts/install.mjs";

interface Manifest {
  readonly version: string;
  readonly devDependencies?: Readonly<Record<string, string>>;
}
interface Lock extends Manifest {
  readonly packages: Readonly<Record<string, Manifest>>;
}

const read = (name: string): unknown => JSON.parse(readFileSync(join(root, name), "utf8"));

test("both packages have the same version as the one recorded in saved runs", () => {
  const { version, packages } = read("package-lock.json") as Lock;
  const manifests = ["package.json", "core/package.json"].map((name) => read(name) as Manifest);
  const all = [...manifests, packages[""], packages["core"], { version }];
  expect(all.map((each) => each?.version)).toEqual(all.map(() => RELEASE));
  const needed = [manifests[0], packages[""]].map(
    (each) => each?.devDependencies?.["@chronik/core"],
  );
  expect(needed).toEqual([RELEASE, RELEASE]);
});

test("the current version is newer than every release in releases.json", () => {
  const later = (a: string, b: string): number => a.localeCompare(b, "en", { numeric: true });
  const versions = Object.keys(read("releases.json") as object);
  expect([...versions, RELEASE].toSorted(later).at(-1)).toBe(RELEASE);
  expect(versions).not.toContain(RELEASE);
});

test("a link in the manual names no other release, whose page would open it instead", () => {
  const guides = readdirSync(join(root, "docs")).filter((name) => name.endsWith(".md"));
  const text = guides.map((name) => readFileSync(join(root, "docs", name), "utf8")).join();
  const releases = text.match(/(?<=\(http:\/\/localhost:4173\/\S*[?&]release=)[\d.]+/g);
  expect([...new Set(releases)]).toEqual([RELEASE]);
});
