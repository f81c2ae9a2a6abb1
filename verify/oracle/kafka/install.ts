import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const KAFKA_VERSION = "4.4.0";

const JAVA_VERSION_MIN = 17;
const COPY_JARS = "org.apache.maven.plugins:maven-dependency-plugin:2.8:copy-dependencies";
const CACHE = process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache");

/** The folder with the jars of Kafka's broker, clients, Streams and tools. */
export const KAFKA_JARS = join(CACHE, `chronik-kafka-${KAFKA_VERSION}`);

/**
 * Returns the class path of Kafka, after fetching its jars from Maven Central if they are not cached.
 *
 * @throws Error if Java is missing, or if the jars cannot be fetched
 */
export function kafkaClassPath(): string {
  checkJava();
  if (!existsSync(join(KAFKA_JARS, `kafka_2.13-${KAFKA_VERSION}.jar`))) fetchJars();
  return join(KAFKA_JARS, "*");
}

function checkJava(): void {
  const { stderr, error } = spawnSync("java", ["-version"], { encoding: "utf8" });
  const version = error === undefined ? /version "(\d+)/.exec(stderr)?.[1] : undefined;
  if (Number(version) >= JAVA_VERSION_MIN) return;
  const found = version === undefined ? "java is not on the PATH" : `found Java ${version}`;
  throw new Error(`Kafka ${KAFKA_VERSION} requires Java ${JAVA_VERSION_MIN} or later (${found}).`);
}

function fetchJars(): void {
  console.error(`Fetching Kafka ${KAFKA_VERSION} from Maven Central into ${KAFKA_JARS}.`);
  mkdirSync(CACHE, { recursive: true });
  // An interrupted download must not look like a complete one.
  const partial = mkdtempSync(`${KAFKA_JARS}-`);
  const pom = fileURLToPath(new URL("pom.xml", import.meta.url));
  const properties = [`-Dkafka.version=${KAFKA_VERSION}`, `-DoutputDirectory=${partial}`];
  const options = ["--quiet", "--batch-mode", "--strict-checksums", "--file", pom];
  const maven = spawnSync("mvn", [...options, ...properties, COPY_JARS], { encoding: "utf8" });
  if (maven.status !== 0) {
    rmSync(partial, { recursive: true, force: true });
    const cause = maven.error ? "Install Maven, and add mvn to the PATH." : maven.stdout.trim();
    throw new Error(`Cannot fetch Kafka ${KAFKA_VERSION}. ${cause}`);
  }
  rmSync(KAFKA_JARS, { recursive: true, force: true });
  renameSync(partial, KAFKA_JARS);
}
