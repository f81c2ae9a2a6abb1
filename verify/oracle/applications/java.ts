import { spawn } from "node:child_process";
import type { ChildProcessByStdio } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import {
  deadLetterTopic,
  POISON_VALUE,
  RESTART_US,
} from "../../../core/clients/consumer/tuning.ts";
import { DEFAULT_RUN_OPTIONS } from "../../../core/machines/options/runOptions.ts";
import { compileJava } from "../../clients/java.ts";
import { NO_REQUEST } from "./applications.ts";
import type { Applications, Command, Fact, Observation } from "./applications.ts";

const PROGRAM = fileURLToPath(new URL("Application.java", import.meta.url));
const JAVA_OPTIONS = [
  "-Xmx512m",
  "-Dorg.slf4j.simpleLogger.logFile=System.out",
  "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.consumer=warn",
];
/** The built-in behavior of the simulated consumer. */
const CONSTANTS = {
  poison: POISON_VALUE,
  restartMs: RESTART_US / 1_000,
  commitIntervalMs: DEFAULT_RUN_OPTIONS.consumerCommitIntervalUs / 1_000,
};

/** One JVM that runs Kafka's consumers for all cases. */
export class JavaProgram {
  readonly #process: ChildProcessByStdio<Writable, Readable, null>;
  readonly #brokers: string;
  /** By group. */
  readonly #observations = new Map<string, Observation[]>();

  /** @throws Error without a JDK or Kafka's jars */
  static async start(addresses: readonly string[]): Promise<JavaProgram> {
    const program = new JavaProgram(await compileJava(PROGRAM), addresses);
    await once(program.#process, "spawn");
    return program;
  }

  private constructor(args: readonly string[], addresses: readonly string[]) {
    this.#brokers = addresses.join();
    this.#process = spawn("java", [...JAVA_OPTIONS, ...args], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    createInterface({ input: this.#process.stdout }).on("line", (line) => this.#read(line));
  }

  applications(group: string, topic: string): Applications {
    const observations: Observation[] = [];
    const clients = new Set<number>();
    const names = { brokers: this.#brokers, group, topic, deadLetters: deadLetterTopic(topic) };
    const take = (command: Command): void => {
      clients.add(command.client);
      this.#process.stdin.write(`${JSON.stringify({ ...command, ...names, ...CONSTANTS })}\n`);
    };
    this.#observations.set(group, observations);
    return {
      take,
      observations: () => observations,
      close: () => clients.forEach((client) => take({ kind: "crash", client })),
    };
  }

  /** The program also ends when this process does, because its input closes. */
  stop(): void {
    this.#process.stdin.end();
  }

  #read(line: string): void {
    const [, client, group, text] = /clientId=c(\d+), groupId=([^\]]+)\] (.*)/.exec(line) ?? [];
    const fact = text === undefined ? null : factOf(text);
    if (fact !== null)
      this.#observations.get(group!)!.push({ client: Number(client), atMs: Date.now(), ...fact });
  }
}

/** Kafka's consumer reports a missed deadline and a failed automatic commit only in its log. */
function factOf(text: string): Fact | null {
  if (text.startsWith("{")) return JSON.parse(text);
  if (/^consumer poll timeout has expired/i.test(text)) return { kind: "missedDeadline" };
  if (!/^((a?synchronous )?auto-commit|commit) of offsets \{.*\} failed/i.test(text)) return null;
  const [, error = text] = COMMIT_ERRORS.find(([pattern]) => pattern.test(text)) ?? [];
  return { kind: "commitFailed", error };
}

/** A CommitFailedException has its cause only in its message. */
const COMMIT_ERRORS: readonly (readonly [message: RegExp, error: string])[] = [
  [/not part of an active group/, NO_REQUEST],
  [/unknown member ID/, "UNKNOWN_MEMBER_ID"],
  [/stale member epoch/, "STALE_MEMBER_EPOCH"],
];
