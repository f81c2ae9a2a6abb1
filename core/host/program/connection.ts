import { closeSync, fstatSync, openSync, readSync, writeFileSync } from "node:fs";
import { ProgramError } from "../../sim/program/protocol.ts";
import { receive } from "./mailbox.ts";
import type { Mailbox } from "./mailbox.ts";

export const STEP_BYTES_MAX = 4 << 20;
const STDERR_BYTES_KEPT = 8_192;
const START_SECONDS = 30;
const STEP_SECONDS = 10;
const POLL_MS = 20;

/** A string is text for stdin. The other messages get the response "ready". */
export type ToPipes =
  | string
  | { readonly kind: "start"; readonly stderr: number }
  | { readonly kind: "stop" };

/** A string has the bytes of stdout as Latin-1, which crosses threads faster than a buffer. */
export type FromPipes =
  | string
  | { readonly kind: "ready"; readonly error?: string }
  | { readonly kind: "stdinClosed" | "stdoutClosed" }
  | { readonly kind: "exit"; readonly status: string };

/** The reason why a step cannot end. */
export type Ending =
  | { readonly kind: "exit"; readonly status: string }
  | { readonly kind: "timeout"; readonly seconds: number }
  | { readonly kind: "stdinClosed" | "stdoutClosed" | "flood" };

/** Blocking access to one process, whose pipes `pipeThread.ts` owns. */
export class Connection {
  /** The number of bytes of stderr that have been taken. */
  stderrBytes = 0;
  readonly #pipes: Mailbox;
  /** A file, so that it is complete when "done" arrives on stdout. */
  readonly #stderr: number;
  readonly #buffer: Buffer = Buffer.allocUnsafe(STDERR_BYTES_KEPT);
  #closed: Ending | null = null;
  #steps = 0;
  #waitedMs = 0;

  /** @throws ProgramError if the process cannot be started. */
  constructor(pipes: Mailbox, stderrPath: string) {
    this.#pipes = pipes;
    writeFileSync(stderrPath, "");
    this.#stderr = openSync(stderrPath, "a+");
    this.#request({ kind: "start", stderr: this.#stderr });
  }

  /** Starts a step. */
  writeLine(line: string): void {
    this.#steps++;
    this.#waitedMs = 0;
    this.#pipes.port.postMessage(`${line}\n`, []);
  }

  /** Appends output to the buffer, and returns the number of bytes. */
  read(buffer: Buffer, offset: number): number | Ending {
    const seconds = this.#steps === 1 ? START_SECONDS : STEP_SECONDS;
    while (this.#waitedMs < seconds * 1000) {
      const startMs = performance.now();
      const message = receive(this.#pipes, POLL_MS) as FromPipes | undefined;
      // The limit keeps Ctrl+Z and a suspended laptop from causing a timeout.
      this.#waitedMs += Math.min(POLL_MS, performance.now() - startMs);
      if (typeof message === "string") return buffer.write(message, offset, "latin1");
      if (message?.kind === "exit") return message;
      if (message !== undefined && message.kind !== "ready") this.#closed = message;
      if (fstatSync(this.#stderr).size - this.stderrBytes > STEP_BYTES_MAX)
        return { kind: "flood" };
    }
    return this.#closed ?? { kind: "timeout", seconds };
  }

  /** Returns the end and the size of the new output. */
  takeStderr(): { readonly text: string; readonly size: number } {
    const [fd, buffer, start] = [this.#stderr, this.#buffer, this.stderrBytes];
    const count = readSync(fd, buffer, 0, STDERR_BYTES_KEPT, start);
    const size = count < STDERR_BYTES_KEPT ? count : fstatSync(fd).size - start;
    if (size > count) readSync(fd, buffer, 0, count, start + size - count);
    this.stderrBytes += size;
    const text = buffer.toString("utf8", 0, count).replaceAll("\r\n", "\n");
    return { text: size > count ? `…${text}` : text, size };
  }

  close(): void {
    this.#request({ kind: "stop" });
    closeSync(this.#stderr);
  }

  /** Discards any output that precedes the response. */
  #request(request: ToPipes): void {
    this.#pipes.port.postMessage(request, []);
    for (;;) {
      const message = receive(this.#pipes) as FromPipes;
      if (typeof message === "string" || message.kind !== "ready") continue;
      if (message.error === undefined) return;
      throw new ProgramError(message.error);
    }
  }
}
