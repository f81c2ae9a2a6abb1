import { execFileSync } from "node:child_process";
import { copyFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { extract, readReleases } from "../../scripts/build/releases.mjs";
import { buildOnce } from "../../scripts/build/buildOnce.mjs";
import { root } from "../../scripts/install.mjs";

const BUNDLE = `import { bundleModules } from "./scripts/build/bundlePackage.mjs"; await bundleModules(process.argv[1]);`;

/** The last release in releases.json, whose brokers work in one cluster with the current ones. */
export const PREVIOUS_RELEASE: string = Object.keys(readReleases()).at(-1)!;

/** Like `bundled`, but of a release. */
export async function bundledRelease(version: string, name: string = "chronik"): Promise<string> {
  return join(await builtRelease(version), "host", `${name}.js`);
}

/** Imports a release's module, such as "host/replicate.js". */
export async function importRelease<Module>(version: string, path: string): Promise<Module> {
  const url = pathToFileURL(join(await builtRelease(version), path)).href;
  return (await import(/* @vite-ignore */ url)) as Module;
}

/** Bundles a release from its commit, with its own build script and the installed packages. Returns its `dist`. */
async function builtRelease(version: string): Promise<string> {
  const distOf = (checkout: string): string => join(checkout, "core", "dist");
  const folder = await buildOnce(`release-${version}`, (checkout) => {
    extract(version, readReleases()[version], checkout);
    symlinkSync(join(root, "node_modules"), join(checkout, "node_modules"), "junction");
    const dist = distOf(checkout);
    execFileSync(process.execPath, ["--input-type=module", "-e", BUNDLE, dist], { cwd: checkout });
    copyFileSync(join(checkout, "core", "package.json"), join(dist, "package.json"));
  });
  return distOf(folder);
}
