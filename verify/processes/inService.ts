import type { ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";

/** Resolves with the addresses that a `chronik` process announces once it is ready. Discards its further output. */
export async function inService({ stdout }: ChildProcess): Promise<readonly string[]> {
  let last = "";
  for await (const line of createInterface({ input: stdout! })) {
    last = line;
    const [, addresses] = /Kafka runs at (\S+)/.exec(line) ?? [];
    if (addresses === undefined) continue;
    stdout!.resume();
    return addresses.split(",");
  }
  throw new Error(`The broker exited before it was ready: ${last}`);
}
