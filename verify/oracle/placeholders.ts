import { encodeBatch } from "./protocol/batches.ts";
import type { BatchData } from "./protocol/batches.ts";
import { encodeEmbedded, NO_UUID } from "./protocol/codec.ts";
import type { Resolve, Struct } from "./protocol/codec.ts";
import type { CaseContext } from "./steps/steps.ts";

/** T is this long before the start of a case, so that a case's own times differ from the brokers' clocks. */
const T_BEFORE_START_MS = 60_000;
const UNKNOWN_TOPIC_ID = "01020304-0506-0708-090a-0b0c0d0e0f10";
export const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/** The values that vary between runs of a case: its names, times and ids. */
export class Placeholders implements CaseContext {
  /** Replaces the "$" of names. */
  readonly prefix: string;
  readonly startMs: number;
  /** The placeholder of each time that the case has used. */
  readonly times = new Map<number, string>();
  /** The placeholder of each id that the brokers have issued, by "kind id". */
  readonly labels = new Map<string, string>();
  readonly #responses = new Map<string, Struct>();
  readonly #topicIds = new Map<string, string>();

  constructor(prefix: string, startMs: number) {
    this.prefix = prefix;
    this.startMs = startMs;
  }

  readonly resolve: CaseContext["resolve"] = (text) => {
    if (/^T[+-]\d+$/.test(text)) {
      const ms = this.startMs - T_BEFORE_START_MS + Number(text.slice(1));
      this.times.set(ms, text);
      return ms;
    }
    const [, name, path, addend] = /^@([\w-]+)((?:\.\w+)*)([+-]\d+)?$/.exec(text) ?? [];
    if (name === undefined) return text.replaceAll(/\$(?=[a-z])/g, this.prefix);
    const keys = path!.split(".").slice(1);
    const value = keys.reduce((struct, key) => struct?.[key], this.#responses.get(name));
    if (value === undefined) throw new Error(`No earlier response has the value ${text}.`);
    return addend === undefined ? value : Number(value) + Number(addend);
  };

  readonly resolveField: Resolve = (given, { type, isArray }) => {
    const computed: unknown = typeof given === "function" ? given(this) : given;
    const value = typeof computed === "string" ? this.resolve(computed) : computed;
    if (value === null || value instanceof Uint8Array || isArray) return value;
    if (type === "uuid" && !UUID.test(value)) return this.#topicIds.get(value) ?? UNKNOWN_TOPIC_ID;
    if (type === "records") {
      const numberOf = (it: number | string): number => Number(this.resolve(`${it}`));
      return Buffer.concat([value].flat().map((it: BatchData) => encodeBatch(it, numberOf)));
    }
    if (type === "bytes" && typeof value === "object") {
      const { message, version, ...body } = value;
      return encodeEmbedded(message, version, body, this.resolveField);
    }
    return value;
  };

  /** Notes the ids in a response. `on` and `as` are the names of its connection and of the response. */
  learn(api: string, response: Struct, on?: string, as?: string): void {
    if (as !== undefined) this.#responses.set(as, response);
    const { topics, memberId, producerId, sessionId } = response;
    for (const { name, topicId } of api === "CreateTopics" || api === "Metadata" ? topics : []) {
      if (!name || topicId === undefined || topicId === NO_UUID) continue;
      this.#topicIds.set(name, topicId);
      this.#label("uuid", topicId, `id ${name.replaceAll(this.prefix, "$")}`);
    }
    if (memberId) this.#label("member", memberId, on === undefined ? "member" : `member ${on}`);
    if (producerId >= 0) this.#label("producer", producerId, "producer");
    if (api === "Fetch" && sessionId) this.#label("session", sessionId, "session");
  }

  #label(kind: string, id: string | number, name: string): void {
    if (this.labels.has(`${kind} ${id}`)) return;
    const used = new Set(this.labels.values());
    let label = `<${name}>`;
    for (let count = 2; used.has(label); count++) label = `<${name} #${count}>`;
    this.labels.set(`${kind} ${id}`, label);
  }
}
