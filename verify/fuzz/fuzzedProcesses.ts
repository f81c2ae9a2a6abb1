import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compile } from "../processes/compile.ts";

const BROKERS = 3;

/** Three broker processes, none of which may exit unexpectedly. */
export class FuzzedProcesses {
  readonly addresses: readonly string[];
  /** Describes the unexpected exit of a broker; null if all are running. */
  failure: string | null = null;
  readonly #folder = mkdtempSync(join(tmpdir(), "chronik-fuzz-"));
  #processes: readonly ChildProcess[] = [];
  #removeProgram: (() => void) | null = null;
  #isStopping = false;

  constructor(firstPort: number) {
    this.addresses = Array.from({ length: BROKERS }, (_, at) => `127.0.0.1:${firstPort + at}`);
  }

  async start(): Promise<void> {
    const program = await compile(new URL("brokerProcess.ts", import.meta.url));
    this.#removeProgram = program.remove;
    this.#processes = this.addresses.map((_, at) => {
      const options = [`${at + 1}`, this.addresses.join(), join(this.#folder, `n${at + 1}`)];
      const started = fork(program.path, options, { execArgv: [] });
      started.on("exit", (code, signal) => {
        if (!this.#isStopping) this.failure = `n${at + 1} exited with ${signal ?? code}`;
      });
      return started;
    });
    await Promise.all(
      this.#processes.map((broker) =>
        Promise.race([once(broker, "message"), once(broker, "exit")]),
      ),
    );
    if (this.failure !== null) throw new Error(this.failure);
  }

  /** Returns the largest resident set size of any broker. */
  async residentBytes(): Promise<number> {
    const sizes = this.#processes.map(async (broker) => {
      const size = messageOf(broker);
      broker.send("size");
      return Number(await size);
    });
    return Math.max(...(await Promise.all(sizes)));
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    const running = this.#processes.filter(
      ({ exitCode, signalCode }) => (exitCode ?? signalCode) === null,
    );
    const ended = running.map((broker) => once(broker, "exit"));
    for (const broker of running) broker.disconnect();
    await Promise.all(ended);
    this.#removeProgram?.();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Waits for a broker's next message. Returns null if the broker has exited. */
async function messageOf(broker: ChildProcess): Promise<unknown> {
  if (broker.exitCode !== null || broker.signalCode !== null) return null;
  const settled = new AbortController();
  const { signal } = settled;
  const events = ["message", "exit"].map((name) => once(broker, name, { signal }));
  const [message] = (await Promise.race(events)) as [unknown];
  // Remove the listener for the event that did not fire.
  settled.abort();
  return message;
}
