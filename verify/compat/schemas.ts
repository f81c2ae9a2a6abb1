/** Describes what brokers send each other, so that a test can compare it with the previous release. */
import { FORMS } from "../../core/broker/network/peerCodec.ts";
import { READERS } from "../../core/metadata/codec.ts";
import { Fields } from "../../core/metadata/jsonFields.ts";
import { METADATA_VERSION } from "../../core/metadata/metadataVersion.ts";
import { readMetadata } from "../../core/metadata/snapshot.ts";
import type { Layout, Table } from "../../core/wire/schema.ts";

/** The encoding of each field, by its dotted path. */
export type Schema = Record<string, string>;

export interface Schemas {
  readonly metadataVersion: number;
  readonly messages: Schema;
  readonly commands: Schema;
  readonly snapshot: Schema;
}

export function currentSchemas(): Schemas {
  const [messages, commands, snapshot]: [Schema, Schema, Schema] = [{}, {}, {}];
  for (const [number, { kind, api, head, body }] of FORMS.entries()) {
    const name = `${api} ${kind}`.trim();
    messages[name] = `message ${number}`;
    describeTable(messages, `${name}.head`, head);
    describeTable(messages, name, body);
  }
  for (const [kind, read] of Object.entries(READERS)) {
    commands[`${kind}.kind`] = "text";
    read(recordingFields(commands, `${kind}.`));
  }
  readMetadata(recordingFields(snapshot, ""));
  return { metadataVersion: METADATA_VERSION, messages, commands, snapshot };
}

function describeTable(schema: Schema, parent: string, table: Table): void {
  let position = 0;
  for (const [name, field] of Object.entries(table)) {
    // The default of a tagged field is what its absence means.
    const place =
      field.tag === null
        ? `position ${position++}`
        : `tag ${field.tag} or ${JSON.stringify(field.defaultValue)}`;
    describeField(schema, `${parent}.${name}`, place, field);
  }
}

function describeField(schema: Schema, path: string, place: string, field: Layout): void {
  const { type, nullableSince } = field;
  const name = typeof type === "string" ? type : type.kind;
  schema[path] = `${place}: ${nullableSince === 0 ? "nullable " : ""}${name}`;
  if (typeof type === "string") return;
  if (type.kind === "list") return describeField(schema, `${path}.item`, "item", type.item);
  if (type.kind !== "grouped") return describeTable(schema, path, type.fields);
  describeTable(schema, `${path}.keys`, type.keys);
  describeTable(schema, `${path}.${type.isBare ? "bare" : "items"}`, type.items);
}

const VALUE_READERS = [
  "text",
  "flag",
  "integer",
  "integers",
  "nodes",
  "nodeLists",
  "texts",
] as const;

/** An object that has every field, and notes how each one is read. */
function recordingFields(schema: Schema, prefix: string): Fields {
  const empty = (): Fields => new Fields({}, "", { path: null, message: "" });
  const fields = empty();
  const optional = new Set<string>();
  const note = (key: string, type: string): void => {
    schema[prefix + key] ??= `${optional.has(key) ? "optional " : ""}${type}`;
  };
  fields.has = (key) => optional.add(key).has(key);
  fields.inner = (key) => (note(key, "object"), recordingFields(schema, `${prefix}${key}.`));
  fields.inners = (key) => (note(key, "list"), [fields.inner(key)]);
  fields.word = (key, words) => (note(key, words.join(" | ")), words[0]);
  for (const type of VALUE_READERS) {
    const read = (key: string, ifAbsent?: unknown): unknown => {
      note(key, ifAbsent === undefined ? type : `${type} or ${JSON.stringify(ifAbsent)}`);
      return empty()[type](key);
    };
    Object.assign(fields, { [type]: read });
  }
  return fields;
}
