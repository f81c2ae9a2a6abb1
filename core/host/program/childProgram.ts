/** The search thread's side of the transport: JSON lines over the pipes that `supervisor.ts` opens. */
import { isUtf8 } from "node:buffer";
import { fstatSync, ftruncateSync, readSync, writeSync } from "node:fs";
import { stepError } from "../../sim/program/exchange.ts";
import { crashReply, STEP_LINES_MAX } from "../../sim/program/protocol.ts";
import type { Input, Program, ProgramError, Reply } from "../../sim/program/protocol.ts";
import { END_MARK, STEP_BYTES_MAX } from "./supervisor.ts";
import type { Connection, Ending } from "./supervisor.ts";

/** Blocking calls to a `Supervisor`. */
export interface Processes {
  start(): Connection;
  ending(): Ending;
}

interface Message {
  readonly src?: unknown;
  readonly dest?: unknown;
  readonly body: { readonly type?: unknown; readonly step?: unknown };
}

const STDERR_BYTES_KEPT = 8_192;
const QUOTE_LENGTH_MAX = 200;
const NEWLINE = 10;
const LIMIT = `${STEP_BYTES_MAX >> 20} MiB`;
const LOOP = "Look for an endless loop.";
const USE_STDERR = "Print debug output to stderr, and each message to stdout as one line of JSON.";
const DONE_LAST = 'Write one "done", as the last line of a step, and print debug output to stderr.';

export class ChildProgram implements Program {
  /** The stderr of the latest step. */
  stderr = "";
  readonly #processes: Processes;
  readonly #buffer: Buffer = Buffer.allocUnsafe(STEP_BYTES_MAX);
  #connection: Connection | null = null;
  /** The last input that this process completed. */
  #previous: Input | null = null;
  #lineNumber = 0;

  constructor(processes: Processes) {
    this.#processes = processes;
  }

  restart(): void {
    [this.#connection, this.#previous, this.#lineNumber] = [null, null, 0];
  }

  step(input: Input): Reply {
    const connection = (this.#connection ??= this.#processes.start());
    try {
      return this.#exchange(input, connection);
    } catch (error) {
      this.stderr ||= takeStderr(connection.stderr).text;
      this.restart();
      throw error;
    }
  }

  #exchange(input: Input, { stdin, stdout, stderr, phase }: Connection): Reply {
    this.stderr = "";
    Atomics.add(phase, 0, 1);
    const isDelivered = writeLine(stdin, JSON.stringify(input));
    const out = this.#readStep(input, stdout);
    const ending = typeof out === "string" ? this.#processes.ending() : null;
    Atomics.add(phase, 0, 1);
    const { text, size } = takeStderr(stderr);
    this.stderr = text;
    if (size > STEP_BYTES_MAX)
      throw stepError(input, `The program wrote more than ${LIMIT} to stderr. ${LOOP}`);
    if (typeof out !== "string") {
      this.#previous = input;
      return text === "" ? { out } : { out, stderr: text };
    }
    if (ending?.kind !== "exit" || this.#previous === null) {
      throw stepError(input, describeEnding(ending!, isDelivered, out));
    }
    if (input.body.type !== "reset")
      return crashReply(input, `The program exited with ${ending.status}.`, text);
    // The exit belongs to the previous run.
    this.restart();
    return this.step(input);
  }

  /** Returns the messages up to "done", or the unterminated last line if stdout ends first. */
  #readStep(input: Input, stdout: number): Message[] | string {
    const out: Message[] = [];
    let [start, length, isDone] = [0, 0, false];
    while (!isDone) {
      if (length === STEP_BYTES_MAX)
        throw stepError(input, `The program wrote more than ${LIMIT} to stdout. ${LOOP}`);
      const count = readSync(stdout, this.#buffer, length, STEP_BYTES_MAX - length, null);
      if (count === 0) return this.#buffer.toString("utf8", start, length);
      const bytes = this.#buffer.subarray(0, (length += count));
      for (let end; (end = bytes.indexOf(NEWLINE, start)) >= 0; start = end + 1) {
        // This also removes "\r" and a byte order mark.
        const line = bytes.toString("utf8", start, end).trim();
        if (line.endsWith(END_MARK)) return isDone ? out : line.slice(0, -END_MARK.length);
        this.#lineNumber += 1;
        if (line === "") continue;
        if (isDone) throw this.#lineError(input, line, 'follows "done"', DONE_LAST);
        if (line.includes("\u{FFFD}") && !isUtf8(bytes.subarray(start, end))) {
          throw this.#lineError(
            input,
            line,
            "is not valid UTF-8",
            "Set the encoding of stdout to UTF-8.",
          );
        }
        const message = this.#parse(input, line);
        if (out.length === 0 && this.#isLate(input, message)) {
          throw this.#lineError(
            input,
            line,
            "belongs to the previous step",
            `Copy "dest" and "step" from the current input. ${DONE_LAST}`,
          );
        }
        if (out.push(message) > STEP_LINES_MAX) {
          throw this.#lineError(
            input,
            line,
            `exceeds the limit of ${STEP_LINES_MAX} lines per step`,
            LOOP,
          );
        }
        // A "done" with a wrong "dest" also ends the step, unless it could be a message to a peer.
        isDone = message.body.type === "done" && !/^n\d+$/.test(String(message.dest));
      }
    }
    const rest = this.#buffer.toString("utf8", start, length).trim();
    if (rest === "") return out;
    this.#lineNumber += 1;
    throw this.#lineError(input, rest, 'follows "done"', DONE_LAST);
  }

  #parse(input: Input, line: string): Message {
    let message: Partial<Message> | null;
    try {
      message = JSON.parse(line) as Partial<Message> | null;
    } catch {
      throw this.#lineError(input, line, "is not JSON", USE_STDERR);
    }
    if (typeof message?.body?.type === "string") return message as Message;
    throw this.#lineError(
      input,
      line,
      'is not a message, because it has no "body" with a "type"',
      USE_STDERR,
    );
  }

  /** Output after "done" may arrive only once the next step has started. */
  #isLate(input: Input, { src, body }: Message): boolean {
    const previous = this.#previous;
    if (previous === null || src !== previous.dest) return false;
    return (
      src !== input.dest ||
      (body.type === "done" && body.step === previous.step && body.step !== input.step)
    );
  }

  #lineError(input: Input, line: string, problem: string, fix: string): ProgramError {
    return stepError(input, `Line ${this.#lineNumber} of stdout ${problem}:${quote(line)}${fix}`);
  }
}

const quote = (line: string): string =>
  `\n  ${line.slice(0, QUOTE_LENGTH_MAX)}${line.length > QUOTE_LENGTH_MAX ? "…" : ""}\n`;

function describeEnding(ending: Ending, isDelivered: boolean, lastLine: string): string {
  switch (ending.kind) {
    case "exit":
      return `The program exited with ${ending.status} before its first "done". Check that it builds, and reads stdin in a loop.`;
    case "flood":
      return `The program wrote more than ${LIMIT} to stderr. ${LOOP}`;
    case "closed":
      return "The program closed its stdout. Keep it open until stdin ends.";
    case "timeout": {
      if (!isDelivered)
        return "The program has closed its stdin or stopped reading it. Read lines until it ends.";
      const cause =
        lastLine.trim() === ""
          ? 'Is stdout flushed after "done"? Otherwise, look for a missing "done", an endless loop or a deadlock.'
          : `The last line of stdout is unterminated:${quote(lastLine)}End each line with a newline, and flush.`;
      return `No "done" within ${ending.seconds} s. ${cause}`;
    }
  }
}

/** Returns false if the program has closed the pipe. */
function writeLine(fd: number, line: string): boolean {
  const bytes = Buffer.from(`${line}\n`);
  try {
    for (let at = 0; at < bytes.length;) at += writeSync(fd, bytes, at);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EPIPE") return false;
    throw error;
  }
}

const stderrBuffer: Buffer = Buffer.allocUnsafe(STDERR_BYTES_KEPT);

/** Empties the file, and returns its end and its former size. */
function takeStderr(fd: number): { readonly text: string; readonly size: number } {
  const count = readSync(fd, stderrBuffer, 0, STDERR_BYTES_KEPT, 0);
  if (count === 0) return { text: "", size: 0 };
  const size = count < STDERR_BYTES_KEPT ? count : fstatSync(fd).size;
  if (size > count) readSync(fd, stderrBuffer, 0, count, size - count);
  ftruncateSync(fd);
  const text = stderrBuffer.toString("utf8", 0, count).replaceAll("\r\n", "\n");
  return { text: size > count ? `…${text}` : text, size };
}
