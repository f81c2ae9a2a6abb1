import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { cacheFolder } from "./cache.ts";
import { programClient } from "./client.ts";
import type { Client, MissingClient } from "./client.ts";
import { run, tryRun } from "./run.ts";

const BUILD_MS = 600_000;
/** The Go module of the programs, whose go.mod pins the clients. */
const PROGRAMS = fileURLToPath(new URL("./programs/go", import.meta.url));

export const GO_MODULES = {
  "franz-go": "github.com/twmb/franz-go",
  sarama: "github.com/IBM/sarama",
  "kafka-go": "github.com/segmentio/kafka-go",
} as const;

/** Builds a program for each Go client. */
export async function findGoClients(): Promise<readonly (Client | MissingClient)[]> {
  const reason = await whyGoIsMissing();
  if (reason !== null) return Object.keys(GO_MODULES).map((name) => ({ name, reason }));
  const folder = cacheFolder("go");
  await go(["build", "-buildvcs=false", "-o", folder, "./..."]);
  return Promise.all(
    Object.entries(GO_MODULES).map(async ([name, module]) =>
      programClient(name, (await goModule(module)).version, join(folder, name)),
    ),
  );
}

/** Returns null if Go is installed and has the pinned modules. */
export async function whyGoIsMissing(): Promise<string | null> {
  if ((await tryRun("go", "version")) === null) return "go is not on the PATH";
  try {
    await go(["mod", "download"]);
    return null;
  } catch (error) {
    return `cannot download the Go modules: ${(error as Error).message}`;
  }
}

/** The pinned version of a module, and its read-only folder. */
export async function goModule(
  module: string,
): Promise<{ readonly version: string; readonly folder: string }> {
  const { Version, Dir } = JSON.parse(await go(["list", "-m", "-json", module])) as {
    Version: string;
    Dir: string;
  };
  return { version: Version.slice(1), folder: Dir };
}

export function go(args: readonly string[], cwd: string = PROGRAMS): Promise<string> {
  return run({ file: "go", args, cwd }, BUILD_MS);
}
