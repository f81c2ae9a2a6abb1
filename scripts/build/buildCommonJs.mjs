/** Bundles an entry point as CommonJS, because test runners such as Jest cannot require ES modules. */
import { writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Writes the bundle of `source` and its declarations next to the compiled module `built`.
 *
 * @param {{ source: string, built: string }} options
 */
export async function buildCommonJs({ source, built }) {
  // Not imported statically, because `npm pack` in a fresh clone installs Vite first.
  const { build } = await import("vite");
  const name = basename(built, ".js");
  const output = {
    format: "cjs",
    entryFileNames: `${name}.cjs`,
    // Chunks stay beside the entry point, because packageFiles.ts locates files relative to itself.
    chunkFileNames: `${name}-[name].cjs`,
    // Jest does not support import() in CommonJS.
    dynamicImportInCjs: false,
  };
  await build({
    configFile: false,
    logLevel: "warn",
    publicDir: false,
    build: {
      ssr: source,
      target: "node20",
      minify: false,
      emptyOutDir: false,
      outDir: dirname(built),
      // Otherwise the entry point would also export what it shares with its chunks.
      rolldownOptions: { preserveEntrySignatures: "strict", output },
    },
    ssr: { noExternal: true },
  });
  const module = `"./${name}.js", { with: { "resolution-mode": "import" } }`;
  const values = Object.keys(await import(pathToFileURL(built).href));
  const declared = values.map(
    (value) => `export declare const ${value}: typeof import(${module}).${value};\n`,
  );
  const types = `export type * from "./${name}.js" with { "resolution-mode": "import" };\n`;
  writeFileSync(join(dirname(built), `${name}.d.cts`), types + declared.join(""));
}
