import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { KAFKA_VERSION, kafkaClassPath } from "../oracle/kafka/install.ts";
import { cacheFolder } from "./cache.ts";
import { outcomeOf } from "./checks.ts";
import type { Outcome } from "./checks.ts";
import { programClient, UnsupportedError } from "./client.ts";
import type { Client, MissingClient } from "./client.ts";
import { run, tryRun } from "./run.ts";

const NAME = "Java";
const PROGRAM = fileURLToPath(new URL("./programs/JavaClient.java", import.meta.url));
const STREAMS_MS = 120_000;
/** Each job is too short to gain from the optimizing compiler or a parallel collector. */
const JAVA_OPTIONS = [
  "-XX:TieredStopAtLevel=1",
  "-XX:+UseSerialGC",
  "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
];

export async function findJava(): Promise<Client | MissingClient> {
  try {
    return programClient(NAME, KAFKA_VERSION, "java", ...(await compileJava(PROGRAM)));
  } catch (error) {
    if (!(error instanceof UnsupportedError)) throw error;
    return { name: NAME, reason: error.message };
  }
}

/** Runs a Kafka Streams application that counts words, with this processing.guarantee. */
export function tryStreams(brokers: readonly string[], guarantee: string): Promise<Outcome> {
  return outcomeOf(async () => {
    const args = await compileJava(PROGRAM);
    const folder = mkdtempSync(join(tmpdir(), "chronik-streams-"));
    const names = { topic: `words-${guarantee}`, group: `count-${guarantee}`, folder };
    const job = {
      task: "count",
      brokers,
      guarantee,
      ...names,
      partitions: 3,
      words: "a b a c b a",
    };
    try {
      const counts = await run({ file: "java", args: [...args, JSON.stringify(job)] }, STREAMS_MS);
      if (counts.trim() !== "{a=3, b=2, c=1}") throw new Error(`Wrong counts: ${counts.trim()}.`);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
}

/** Returns the arguments of `java` that run the program. @throws UnsupportedError without a JDK or the jars */
export async function compileJava(program: string): Promise<readonly string[]> {
  if ((await tryRun("javac", "-version")) === null) {
    throw new UnsupportedError("javac is not on the PATH; install a JDK");
  }
  let jars: string;
  try {
    jars = kafkaClassPath();
  } catch (error) {
    throw new UnsupportedError((error as Error).message);
  }
  const folder = cacheFolder("java");
  await run({ file: "javac", args: ["-proc:none", "-cp", jars, "-d", folder, program] });
  return [...JAVA_OPTIONS, "-cp", [folder, jars].join(delimiter), basename(program, ".java")];
}
