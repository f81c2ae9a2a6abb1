/** Tests start child processes from the package's bundle, which is what ships, and starts five times faster than the sources. */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../install.mjs";
import { bundleModules } from "./bundlePackage.mjs";

const FOLDER_VARIABLE = "CHRONIK_TEST_BUILDS";

/** The path of a bundled module, by default the `chronik` command. `name` is relative to `core/host`. */
export async function bundled(name: string = "chronik"): Promise<string> {
  return join(await bundledPackage(), "dist/host", `${name}.js`);
}

/** A folder with the layout of `@chronik/core`, apart from `core/dist`, which packing deletes while other tests run. */
export function bundledPackage(): Promise<string> {
  return buildOnce("bundle", async (folder) => {
    await bundleModules(join(folder, "dist"), ["host/testing/troubledRun.ts"]);
    for (const manifest of ["package.json", "dist/package.json"])
      copyFileSync(join(root, "core/package.json"), join(folder, manifest));
    const links = {
      node_modules: "node_modules",
      starters: "core/starters",
      courses: "core/courses",
      "dist/page": "dist",
    };
    for (const [link, target] of Object.entries(links))
      symlinkSync(join(root, target), join(folder, link), "junction");
  });
}

/** Returns the folder that `build` fills. The first worker of a test run builds it, and the others wait. */
export async function buildOnce(
  name: string,
  build: (folder: string) => void | Promise<void>,
): Promise<string> {
  const folder = join(shareBuilds(), name);
  const [failed, finished] = [`${folder}.failed`, `${folder}.finished`];
  if (mkdirSync(folder, { recursive: true }) !== undefined) {
    try {
      await build(folder);
    } catch (error) {
      writeFileSync(failed, String(error));
    }
    writeFileSync(finished, "");
  }
  while (!existsSync(finished)) await sleep(100);
  if (existsSync(failed))
    throw new Error(`Could not build the ${name}: ${readFileSync(failed, "utf8")}`);
  return folder;
}

/** The folder of this run's builds. A test runner's configuration calls this, so that its workers inherit the folder. */
export function shareBuilds(): string {
  const inherited = process.env[FOLDER_VARIABLE];
  if (inherited !== undefined) return inherited;
  const folder = mkdtempSync(join(realpathSync(tmpdir()), "chronik-builds-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  process.env[FOLDER_VARIABLE] = folder;
  return folder;
}
