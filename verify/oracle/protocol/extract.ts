import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { strFromU8, unzipSync } from "fflate";
import { KAFKA_JARS, KAFKA_VERSION, kafkaClassPath } from "../kafka/install.ts";

interface FieldJson {
  readonly name: string;
  readonly type: string;
  readonly versions: string;
  readonly nullableVersions?: string;
  readonly tag?: number | string;
  readonly default?: string | number | boolean;
  readonly fields?: readonly FieldJson[];
}

interface MessageJson {
  readonly name: string;
  readonly type: string;
  readonly apiKey?: number;
  readonly listeners?: readonly string[];
  readonly validVersions: string;
  readonly flexibleVersions?: string;
  readonly fields?: readonly FieldJson[];
  readonly commonStructs?: readonly FieldJson[];
}

/** The messages that travel inside bytes fields and records. */
const EMBEDDED = /^(ConsumerProtocol|OffsetCommit(Key|Value)$|GroupMetadata(Key|Value)$)/;

/** Returns the text of definitions.txt: the message layouts and error codes in Kafka's jars. */
export function extractDefinitions(): string {
  const errors = errorCodes();
  const all = ["kafka-clients", "kafka-group-coordinator"].flatMap(messagesIn);
  const keys = all.filter((it) => it.listeners?.includes("broker")).map((it) => it.apiKey);
  const messages = all
    .filter(({ name, type, apiKey }) =>
      type === "request" || type === "response" ? keys.includes(apiKey) : EMBEDDED.test(name),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const title = `# The wire format of Kafka ${KAFKA_VERSION}, written by npm run oracle.`;
  return `${[title, ...errors, ...messages.flatMap(messageLines)].join("\n")}\n`;
}

function errorCodes(): string[] {
  const java = ["-cp", kafkaClassPath(), "org.apache.kafka.common.protocol.Errors"];
  const table = execFileSync("java", java, { encoding: "utf8", stdio: "pipe" });
  return [...table.matchAll(/<td>(\w+)<\/td><td>(-?\d+)</g)].map(
    ([, name, code]) => `error ${name} ${code}`,
  );
}

function messagesIn(artifact: string): MessageJson[] {
  const jar = readFileSync(join(KAFKA_JARS, `${artifact}-${KAFKA_VERSION}.jar`));
  const files = unzipSync(jar, { filter: ({ name }) => /^common\/message\/.*\.json$/.test(name) });
  return Object.values(files).map((bytes) =>
    JSON.parse(strFromU8(bytes).replaceAll(/^\s*\/\/.*$/gm, "")),
  );
}

function messageLines(message: MessageJson): string[] {
  const { name, type, apiKey, validVersions, flexibleVersions = "none" } = message;
  const key = type === "request" ? ` key=${apiKey}` : "";
  const structs = new Map(message.commonStructs?.map((it) => [it.name, it.fields]));
  const linesOf = (field: FieldJson, indent: string): string[] => {
    const fields = field.fields ?? structs.get(field.type.replace("[]", ""));
    const words = [
      field.name[0]!.toLowerCase() + field.name.slice(1),
      fields === undefined ? field.type : field.type.replace(/\w+$/, "struct"),
      field.versions,
      ...(field.nullableVersions === undefined ? [] : [`nullable=${field.nullableVersions}`]),
      ...(field.tag === undefined ? [] : [`tag=${field.tag}`]),
      ...((field.default ?? "") === "" ? [] : [`default=${field.default}`]),
    ];
    return [
      indent + words.join(" "),
      ...(fields ?? []).flatMap((it) => linesOf(it, `${indent}  `)),
    ];
  };
  return [
    `message ${name} ${validVersions} flexible=${flexibleVersions}${key}`,
    ...(message.fields ?? []).flatMap((field) => linesOf(field, "  ")),
  ];
}
