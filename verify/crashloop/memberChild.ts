import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import type { ReplicateOptions } from "../../core/host/replicate.ts";
import { lacksWrites } from "./directoryFaults.ts";
import type { Condition, StoredNode } from "./directoryFaults.ts";
import type { MemberReport, Order, Outcome } from "./memberProcess.ts";

const DIED: Outcome = { code: "STOPPED", message: "The process is down.", mayTakeEffect: true };
/** A node without its writes is rejected, or, if it joins, finds no majority that could reject it. */
const REJECTIONS: readonly string[] = ["LOST_DISK", "TIMEOUT"];

/** The parent's end of `memberProcess.ts`. */
export class MemberChild implements StoredNode {
  readonly name: string;
  readonly directory: string;
  condition: Condition = "intact";
  /** Set while a fault has this member to itself. */
  isBusy = false;
  readonly #program: string;
  readonly #fail: (error: Error) => void;
  readonly #waiting = new Map<number, (outcome: Outcome) => void>();
  #options: ReplicateOptions;
  #process: ChildProcess | null = null;
  #exited: Promise<unknown> = Promise.resolve();
  #started: Promise<unknown> = Promise.resolve();
  #isServing = false;
  #lastId = 0;

  /** `fail` is called if the node stops without a reason to. */
  constructor(program: string, options: ReplicateOptions, fail: (error: Error) => void) {
    this.name = `${options.address}`;
    this.directory = options.directory;
    this.#program = program;
    this.#options = options;
    this.#fail = fail;
  }

  async launch(): Promise<void> {
    // Every fault of the network causes warnings.
    const execArgv = ["--no-warnings"];
    const child = fork(this.#program, [JSON.stringify(this.#options)], { execArgv });
    this.#process = child;
    child.on("error", () => {});
    this.#exited = new Promise<void>((resolve) => {
      child.on("exit", (code, signal) => {
        if (signal !== "SIGKILL")
          this.#fail(new Error(`${this.name} exited with ${signal ?? `code ${code}`}.`));
        this.#isServing = false;
        for (const respond of this.#waiting.values()) respond(DIED);
        this.#waiting.clear();
        resolve();
      });
    });
    this.#started = new Promise<void>((resolve) => {
      child.on("message", (report: MemberReport) => {
        if (this.#process !== child) return;
        if (report === "started") resolve();
        this.#receive(report);
      });
    });
    await once(child, "message");
  }

  /** Resolves when `replicate()` has. */
  async start(): Promise<void> {
    await this.launch();
    await this.#started;
  }

  /** Starts a member that the cluster has removed as a new one. */
  async rejoin(contact: MemberChild): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
    const { founders: _, ...options } = this.#options;
    this.#options = { ...options, join: contact.name };
    this.condition = "intact";
    await this.start();
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }

  async kill(): Promise<void> {
    this.signal("SIGKILL");
    this.#process = null;
    this.#isServing = false;
    await this.#exited;
  }

  ask(order: Order): Promise<Outcome> {
    if (!this.#isServing) return Promise.resolve({ ...DIED, mayTakeEffect: false });
    this.#process!.send([++this.#lastId, order]);
    return new Promise((resolve) => this.#waiting.set(this.#lastId, resolve));
  }

  #receive(report: MemberReport): void {
    if (report === "launched") return;
    if (report === "started") this.#isServing = true;
    else if ("outcome" in report) {
      this.#waiting.get(report.id)?.(report.outcome);
      this.#waiting.delete(report.id);
    } else if (!(lacksWrites(this) && REJECTIONS.includes(report.code)))
      this.#fail(
        new Error(
          `${this.name} (${this.condition}) stopped with ${report.code}: ${report.message}`,
        ),
      );
  }
}
