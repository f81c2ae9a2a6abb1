import { execFileSync } from "node:child_process";
import { copyFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { extract, readReleases } from "../../scripts/build/releases.mjs";
import { buildOnce } from "../../scripts/build/testBundle.ts";
import { root } from "../../scripts/install.mjs";

const BUNDLE = `import { bundleModules } from "./scripts/build/bundlePackage.mjs"; await bundleModules(process.argv[1]);`;

/** Bundles a release from its commit, with its own build script and the installed packages. Returns its `dist`. */
export async function builtRelease(version: string): Promise<string> {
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
