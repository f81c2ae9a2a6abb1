/** Tests start child processes from the package's bundle, which is what ships, and starts five times faster than the sources. */
import { copyFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { root } from "../install.mjs";
import { buildOnce } from "./buildOnce.mjs";
import { bundleModules } from "./bundlePackage.mjs";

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

/** The path of a bundle of one script in `verify`, for a test that starts it many times. `source` is relative to the root. */
export async function bundledScript(source: string): Promise<string> {
  const folder = await buildOnce(source.replaceAll("/", "-"), async (outDir) => {
    // Most test files that import this module only wait for another process's bundle.
    const { build } = await import("vite");
    await build({
      configFile: false,
      logLevel: "warn",
      publicDir: false,
      resolve: { alias: { "@chronik/core": join(root, "core") } },
      ssr: { noExternal: true },
      build: {
        ssr: join(root, source),
        outDir,
        emptyOutDir: false,
        rolldownOptions: { output: { entryFileNames: "main.mjs", codeSplitting: false } },
      },
    });
  });
  return join(folder, "main.mjs");
}
