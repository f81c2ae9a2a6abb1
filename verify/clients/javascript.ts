import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { root } from "../../scripts/install.mjs";
import { programClient } from "./client.ts";
import type { Client } from "./client.ts";

export const findKafkajs = (): Client =>
  dependency("kafkajs", new URL("./programs/kafkajs.ts", import.meta.url));
export const findPlatformatic = (): Client =>
  dependency("@platformatic/kafka", new URL("./programs/platformatic.ts", import.meta.url));

/** A client in the version that this project's tests depend on. */
function dependency(name: string, program: URL): Client {
  const path = fileURLToPath(program);
  return programClient(name, versionIn(root, name), process.execPath, "--import", "tsx", path);
}

export function versionIn(folder: string, name: string): string {
  const text = readFileSync(join(folder, "node_modules", name, "package.json"), "utf8");
  return (JSON.parse(text) as { readonly version: string }).version;
}
