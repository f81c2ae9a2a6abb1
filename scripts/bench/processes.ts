import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "vite";

/**
 * Compiles a program like a release, with one file per module. Running it through tsx would rename functions
 * and inflate the memory measurements. `workers` are additional entry points that the program starts.
 */
export async function compile(
  entry: URL,
  ...workers: readonly URL[]
): Promise<{ readonly path: string; readonly remove: () => void }> {
  const folder = mkdtempSync(join(tmpdir(), "chronik-bench-"));
  const root = fileURLToPath(new URL("../..", import.meta.url));
  await build({
    configFile: false,
    logLevel: "warn",
    root,
    resolve: { tsconfigPaths: true },
    ssr: { noExternal: true },
    build: {
      ssr: true,
      outDir: folder,
      emptyOutDir: true,
      target: "node20",
      minify: false,
      rolldownOptions: {
        input: [entry, ...workers].map((url) => fileURLToPath(url)),
        output: { format: "es", preserveModules: true, entryFileNames: "[name].mjs" },
      },
    },
  });
  // Brokers read their version from package.json.
  mkdirSync(join(folder, "core"), { recursive: true });
  copyFileSync(join(root, "core", "package.json"), join(folder, "core", "package.json"));
  // The directory lock loads a native module, which cannot be bundled.
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(
    join(root, "node_modules", "@koromix"),
    join(folder, "node_modules", "@koromix"),
    "junction",
  );
  return {
    path: join(folder, relative(root, fileURLToPath(entry)).replace(/ts$/, "mjs")),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
