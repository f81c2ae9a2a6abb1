import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { build, normalizePath } from "vite";

/** An entry point of its own, because it locates files relative to itself. */
const PACKAGE_FILES = new URL("../../core/host/packageFiles.ts", import.meta.url);

interface Program {
  /** A temporary directory with the layout of the repository. */
  readonly folder: string;
  readonly path: string;
  readonly remove: () => void;
}

/**
 * Bundles a program like a release. Running it through tsx would rename functions
 * and inflate the memory measurements. `workers` are additional entry points that the program starts.
 */
export async function compile(entry: URL, ...workers: readonly URL[]): Promise<Program> {
  return await compileProgram(entry, [...workers, PACKAGE_FILES], false);
}

/** Keeps one file per module, with all unused code of the program and of `modules`, and writes source maps. */
export async function compileForCoverage(entry: URL, modules: readonly URL[]): Promise<Program> {
  return await compileProgram(entry, modules, true);
}

async function compileProgram(
  entry: URL,
  others: readonly URL[],
  isForCoverage: boolean,
): Promise<Program> {
  const folder = mkdtempSync(join(tmpdir(), "chronik-bench-"));
  const root = fileURLToPath(new URL("../..", import.meta.url));
  const nameOf = (url: URL): string =>
    normalizePath(relative(root, fileURLToPath(url))).replace(/\.ts$/, "");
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
      sourcemap: isForCoverage,
      rolldownOptions: {
        treeshake: !isForCoverage,
        input: Object.fromEntries(
          [entry, ...others].map((url) => [nameOf(url), fileURLToPath(url)]),
        ),
        output: {
          format: "es",
          preserveModules: isForCoverage,
          entryFileNames: "[name].mjs",
          chunkFileNames: "core/host/chunk-[name].mjs",
        },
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
    folder,
    path: join(folder, `${nameOf(entry)}.mjs`),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
