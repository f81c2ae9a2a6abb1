import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { cacheFolder } from "./cache.ts";
import { programClient } from "./client.ts";
import type { Client, Command, MissingClient } from "./client.ts";
import { run, tryRun } from "./run.ts";

const INSTALL_MS = 600_000;

interface Library {
  readonly name: string;
  /** The module to import. `version` is a Python expression for its version, with the module bound to `m`. */
  readonly module: string;
  readonly version: string;
  readonly condaPackage: string;
  readonly program: string;
}

const LIBRARIES: readonly Library[] = [
  {
    name: "confluent-kafka",
    module: "confluent_kafka",
    // version() returns a string since 2.0, and a tuple that starts with the string before that.
    version:
      "(v if isinstance(v := m.version(), str) else v[0]) + ', librdkafka ' + m.libversion()[0]",
    condaPackage: "python-confluent-kafka",
    program: fileURLToPath(new URL("./programs/confluentKafka.py", import.meta.url)),
  },
  {
    name: "kafka-python",
    module: "kafka",
    version: "m.__version__",
    condaPackage: "kafka-python",
    program: fileURLToPath(new URL("./programs/kafkaPython.py", import.meta.url)),
  },
];

/** Finds each Python client in an interpreter on the PATH, or else tries to install it. */
export function findPythonClients(): Promise<readonly (Client | MissingClient)[]> {
  return Promise.all(LIBRARIES.map(async (library) => (await find(library)) ?? install(library)));
}

async function find(library: Library): Promise<Client | null> {
  const folders = [...(process.env["PATH"] ?? "").split(delimiter), binOf(library)];
  for (const python of folders.map((folder) => join(folder, "python3"))) {
    const { name, module, version, program } = library;
    const printed = await tryRun(python, "-c", `import ${module} as m; print(${version})`);
    if (printed !== null) return programClient(name, printed.trim(), python, program);
  }
  return null;
}

async function install(library: Library): Promise<Client | MissingClient> {
  const { name } = library;
  try {
    for (const command of await installation(library)) await run(command, INSTALL_MS);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { name, reason: `installation failed: ${reason}` };
  }
  return (
    (await find(library)) ?? { name, reason: "the package was installed but cannot be imported" }
  );
}

/**
 * Returns the install commands. Prefers conda packages, which need no compiler, and falls back to venv and
 * pip.
 */
async function installation({ name, condaPackage }: Library): Promise<readonly Command[]> {
  const folder = cacheFolder(name);
  for (const file of ["micromamba", "mamba", "conda"]) {
    if ((await tryRun(file, "--version")) === null) continue;
    const channel = ["-c", "conda-forge", "--override-channels"];
    return [{ file, args: ["create", "-y", "-p", folder, ...channel, condaPackage] }];
  }
  return [
    { file: "python3", args: ["-m", "venv", folder] },
    { file: join(folder, "bin", "pip"), args: ["install", "--quiet", "--retries", "1", name] },
  ];
}

function binOf({ name }: Library): string {
  return join(cacheFolder(name), "bin");
}
