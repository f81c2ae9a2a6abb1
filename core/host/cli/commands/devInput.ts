/** The commands that `chronik dev` reads from stdin. Each has the name of the test cluster's method. */
import type { AnyField, FieldTable } from "../../../base/field.ts";
import { bareKeys, DirectiveError, textOf } from "../../../scenario/datadriven/arguments.ts";
import { parseCommandLine } from "../../../scenario/datadriven/dataFile.ts";
import type { Directive } from "../../../scenario/datadriven/dataFile.ts";
import { ACTIONS, isActionKind, tableOf } from "../../../actions/actions.ts";
import type { ActionBody } from "../../../sim/index.ts";
import { actionOf } from "../../../scenario/storyAction.ts";
import { suggest } from "../../terminal/suggest.ts";
import type { Cluster } from "../../cluster/testCluster.ts";

type Fields = Readonly<Record<string, unknown>>;
type Line = Pick<Directive, "command" | "args">;

interface MethodCommand {
  /** The positional arguments; optional ones end with "?". */
  readonly words?: readonly string[];
  /** Examples of named arguments for the help. Without this, the command takes none. */
  readonly named?: string;
  /** Whether the result is printed, as one line of JSON. */
  readonly isQuery?: boolean;
  /** Builds the method's arguments, which the method validates. */
  readonly args: (fields: Fields) => readonly unknown[];
}

/** The methods that are more than one action of the page. */
const METHODS: { readonly [Name in keyof Cluster & string]?: MethodCommand } = {
  createTopic: {
    words: ["topic"],
    named: "[partitions=N] [replicationFactor=N] [retention.ms=N] ...",
    args: (fields) => [withConfigs(fields)],
  },
  deleteTopic: { words: ["topic"], args: ({ topic }) => [topic] },
  produce: {
    words: ["topic", "partition?"],
    named: "value=TEXT|tombstone=true [key=TEXT] [acks=0|1|all] ...",
    args: (fields) => [withTombstone(fields)],
  },
  records: {
    words: ["topic"],
    named: "[partition=N] [fromOffset=N]",
    isQuery: true,
    args: ({ topic, ...options }) => [topic, { encoding: "utf8", ...options }],
  },
  group: { words: ["group"], isQuery: true, args: ({ group }) => [group] },
  leaderOf: {
    words: ["topic", "partition?"],
    isQuery: true,
    args: ({ topic, partition }) => [topic, partition],
  },
  reset: { args: () => [] },
  injectFault: {
    named: "effect=EFFECT [api=Produce] [topic=NAME] [error=NAME] [times=N] ...",
    args: (fields) => [fields],
  },
  clearFaults: { args: () => [] },
  requests: { named: "[api=Produce] [topic=NAME] ...", isQuery: true, args: (filter) => [filter] },
  disconnect: { words: ["clientId?"], args: ({ clientId }) => [clientId] },
  advanceTime: { words: ["ms"], args: ({ ms }) => [ms] },
  expireMember: { words: ["group", "member?"], args: ({ group, member }) => [group, member] },
  rebalance: { words: ["group"], args: ({ group }) => [group] },
  slowDisk: { words: ["node", "isSlow?"], args: ({ node, isSlow }) => [node, isSlow] },
  loseMessages: { words: ["percent"], args: ({ percent }) => [percent] },
  report: { isQuery: true, args: () => [] },
};

/** The arguments that stay as they were typed, even if they look like numbers or lists. */
const TEXTS = new Set(["topic", "key", "value", "group", "member", "clientId"]);

/** Runs one line, and returns the text to print: "ok", a query's result or the help. */
export async function runLine(cluster: Cluster, text: string): Promise<string> {
  const line = parseCommandLine(text);
  if ("error" in line) throw new DirectiveError(line.error);
  const { command } = line;
  if (command === "help") return help(cluster);
  if (command === "waitFor") await cluster.waitFor(text.slice(command.length).trim());
  else if (Object.hasOwn(METHODS, command)) {
    const method = METHODS[command as keyof typeof METHODS]!;
    const result = await call(cluster, command, method.args(parseFields(line, method)));
    if (method.isQuery === true) return JSON.stringify(result);
  } else if (isActionKind(command)) {
    checkOnce(line.args.filter(({ values }) => values.length > 0).map(({ key }) => key));
    await runAction(cluster, actionOf({ ...line, input: "", expected: "", line: 1 }));
  } else {
    const hint = suggest(command, [...usages(cluster).keys(), "help"]);
    const advice = hint.endsWith("?") ? hint : 'Type "help" for a list.';
    throw new DirectiveError(`Unknown command "${command}". ${advice}`);
  }
  return "ok";
}

/** Prefers the action's method, which waits for the outcome. */
function runAction(cluster: Cluster, action: ActionBody): Promise<unknown> {
  const { kind, ...fields } = action;
  const hasMethod = kind in cluster && kind !== "cut" && kind !== "heal";
  return hasMethod ? call(cluster, kind, [fields]) : cluster.act(action);
}

function call(cluster: Cluster, name: string, args: readonly unknown[]): Promise<unknown> {
  const method = Reflect.get(cluster, name) as (...args: readonly unknown[]) => Promise<unknown>;
  return method(...args);
}

function parseFields(line: Line, method: MethodCommand): Fields {
  const { words = [], named } = method;
  const given = bareKeys(line);
  const pairs = line.args.filter(({ values }) => values.length > 0);
  const requiredCount = words.filter((word) => !word.endsWith("?")).length;
  const isMiscounted = given.length < requiredCount || given.length > words.length;
  if (isMiscounted || (named === undefined && pairs.length > 0)) {
    throw new DirectiveError(`Usage: ${methodUsage(line.command, method)}`);
  }
  const texts = [
    ...given.map((text, at) => [words[at]!.replace("?", ""), text] as const),
    ...pairs.map(
      (arg) => [arg.key, TEXTS.has(arg.key) ? textOf(arg)! : arg.values.join(",")] as const,
    ),
  ];
  checkOnce(texts.map(([name]) => name));
  return Object.fromEntries(texts.map(([name, text]) => [name, parseValue(name, text)]));
}

function checkOnce(names: readonly string[]): void {
  const seen = new Set<string>();
  for (const name of names) {
    if (seen.has(name)) throw new DirectiveError(`${name} is given twice. Use only one.`);
    seen.add(name);
  }
}

function parseValue(name: string, text: string): unknown {
  if (TEXTS.has(name) || name === "configs" || name.includes(".")) return text;
  if (text === "true" || text === "false") return text === "true";
  return /^(-?\d+|Infinity)$/.test(text) ? Number(text) : text;
}

/** Any text could be a value, so null has an argument of its own. */
function withTombstone({ tombstone = false, ...fields }: Fields): Fields {
  if (tombstone === false) return fields;
  if (tombstone === true && !("value" in fields)) return { ...fields, value: null };
  throw new DirectiveError("A tombstone has no value. Write either value=TEXT or tombstone=true.");
}

/** Moves Kafka's topic configs, whose names have dots, into `configs`. */
function withConfigs(fields: Fields): Fields {
  const entries = Object.entries(fields);
  const pairs = entries.filter(([name]) => name.includes(".")).map((pair) => pair.join("="));
  const others = Object.fromEntries(entries.filter(([name]) => !name.includes(".")));
  return {
    ...others,
    configs: [(others["configs"] as string | undefined) ?? "", ...pairs].join(" "),
  };
}

function help(cluster: Cluster): string {
  return [
    'Commands run in order. Each prints one line: "ok", its result as JSON, or an error. The log goes to stderr.',
    "Write a broker as n2, and a value with spaces as value=(two words).",
    ...[...usages(cluster).values()].map((usage) => `  ${usage}`),
  ].join("\n");
}

/** The syntax of each command, by name. */
function usages(cluster: Cluster): ReadonlyMap<string, string> {
  const all = new Map<string, string>();
  for (const [name, method] of Object.entries(METHODS)) all.set(name, methodUsage(name, method));
  all.set("waitFor", "waitFor CONDITION, such as: waitFor group billing lag=0");
  for (const kind of Object.keys(ACTIONS).filter(isActionKind)) {
    if (kind in cluster && !all.has(kind) && kind !== "consume") all.set(kind, actionUsage(kind));
  }
  return all;
}

function methodUsage(name: string, { words = [], named = "" }: MethodCommand): string {
  const placeholders = words.map((word) => placeholder(word).replace(/(.*)\?/, "[$1]"));
  return [name, ...placeholders, named].join(" ").trim();
}

function actionUsage(kind: ActionBody["kind"]): string {
  const table = tableOf({ kind } as ActionBody);
  const fields: FieldTable = table.fields;
  const words: readonly string[] = table.words ?? Object.keys(fields).slice(0, 1);
  const names = [...words, ...Object.keys(fields).filter((name) => !words.includes(name))];
  const parts = names.map((name) => {
    const field = fields[name]!;
    const text = words.includes(name) ? valuesText(field, name) : `${name}=${valuesText(field)}`;
    return field.isOptional || name in (table.defaults ?? {}) ? `[${text}]` : text;
  });
  return [kind, ...parts].join(" ");
}

function valuesText({ type }: AnyField, name?: string): string {
  if (type.kind === "list") return `${valuesText(type.item)}...`;
  if (type.kind === "choice") {
    const words = Object.keys(type.words);
    return words.includes("") ? `[${words.join("")}]` : words.join("|");
  }
  if (type.kind === "integer" && type.prefix === "n") return "NODE";
  return name === undefined ? (type.kind === "integer" ? "N" : "TEXT") : placeholder(name);
}

function placeholder(name: string): string {
  return name.replace(/[A-Z]/g, "_$&").toUpperCase();
}
