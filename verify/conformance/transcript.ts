import type { RaftEvent } from "../../core/raft/trace.ts";
import { describeTrace, traceLevel } from "../../core/raft/traceText.ts";
import type { RaftLogLevel } from "../../core/raft/traceText.ts";

const LEVELS = ["DEBUG", "INFO", "WARN", "ERROR", "FATAL", "NONE"] as const;
const NONE = LEVELS.indexOf("NONE");
const LEVEL_OF: Readonly<Record<RaftLogLevel, number>> = {
  debug: 0,
  info: 1,
  warning: 2,
  error: 3,
};

/** The output of the commands, filtered by log level. */
export class Transcript {
  #level = 0;
  #text = "";

  get text(): string {
    return this.#text;
  }

  clear(): void {
    this.#text = "";
  }

  /** At level NONE nothing is printed, not even the output of commands. */
  print(text: string): void {
    if (this.#level < NONE) this.#text += text;
  }

  log(event: RaftEvent): void {
    const at = LEVEL_OF[traceLevel(event)];
    if (this.#level <= at) this.print(`${LEVELS[at]} ${describeTrace(event)}\n`);
  }

  /** Indents the output of `body` by two columns, even if it throws. */
  indented(body: () => void): void {
    const outer = this.#text;
    this.#text = "";
    try {
      body();
    } finally {
      const lines = this.#text.replace(/\n$/, "").split("\n");
      const inner = this.#text === "" ? "" : lines.map((line) => `  ${line}\n`).join("");
      this.#text = outer + inner;
    }
  }

  /** Sets the log level by name. Returns etcd's error text if it is unknown. */
  setLevel(name: string): string {
    const level = LEVELS.findIndex((each) => each === name.toUpperCase());
    if (level < 0) return `log levels must be either of [${LEVELS.join(" ")}]`;
    this.#level = level;
    return "";
  }

  /** Restores the log level after `body`. */
  keepingLevel(body: () => void): void {
    const before = this.#level;
    try {
      body();
    } finally {
      this.#level = before;
    }
  }
}
