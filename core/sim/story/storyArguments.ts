import { nodeId } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { bareKeys, DirectiveError, valueOf, wholeNumber } from "../../datadriven/arguments.ts";
import type { Directive } from "../../datadriven/dataFile.ts";
import { DEFAULT_RUN_OPTIONS } from "../run/runOptions.ts";
import type { RunOptions } from "../run/runOptions.ts";

/** Parsers for directive arguments. They throw a `DirectiveError` on invalid input. */

const UNITS_US: Readonly<Record<string, number>> = { us: 1, ms: 1_000, s: 1_000_000 };

/** Parses a duration such as "4s", "1.5s", "250ms" or "40us" into microseconds. */
export function durationUs(text: string): number {
  const [, figure, unit] = /^(\d+(?:\.\d+)?)(us|ms|s)$/.exec(text) ?? [];
  const us = Number(figure) * (UNITS_US[unit ?? ""] ?? Number.NaN);
  if (Number.isSafeInteger(us)) return us;
  throw new DirectiveError(
    `invalid duration "${text}": expected a value such as 4s, 1.5s, 250ms or 40us`,
  );
}

/** Parses a node name such as "n3". */
export function nodeOf(text: string): NodeId {
  const [, figures] = /^n([1-9]\d?)$/.exec(text) ?? [];
  if (figures !== undefined) return nodeId(Number(figures));
  throw new DirectiveError(`invalid node ${JSON.stringify(text)}: expected a name such as n3`);
}

/** Parses the arguments of a directive that takes exactly one node. */
export function onlyNode(d: Directive): NodeId {
  const [word, ...rest] = bareKeys(d);
  if (word !== undefined && rest.length === 0) return nodeOf(word);
  throw new DirectiveError(`${d.command} takes exactly one node, as in ${d.command} n3`);
}

export const nodesOf = (d: Directive): readonly NodeId[] => bareKeys(d).map(nodeOf);

/** Checks that `text` is one of `words`. `what` names the argument in the error message. */
export function oneOf<Word extends string>(
  text: string | undefined,
  words: readonly Word[],
  what: string,
): Word {
  const found = words.find((word) => word === text);
  if (found !== undefined) return found;
  throw new DirectiveError(
    `invalid value "${text ?? ""}" for ${what}: expected one of ${words.join(", ")}`,
  );
}

/** Parses the argument `key` as a number, or returns `otherwise` if it is absent. */
export function numberOr(d: Directive, key: string, otherwise: number): number {
  const text = valueOf(d, key);
  return text === undefined ? otherwise : wholeNumber(text, key);
}

/** A sample value for each option, including optional ones, from which its type is inferred. */
export const KNOWN_OPTIONS = {
  ...DEFAULT_RUN_OPTIONS,
  fetchBackoffUs: 0,
  fetchTimeoutUs: 0,
  logRetentionCheckIntervalMs: 0,
  indexSegments: false,
  followAtOnce: false,
  strictConfigs: false,
  syncTogether: false,
  preVote: true,
  checkQuorum: true,
  onlyStateMachineSafety: false,
  checkProgress: false,
  contractChecker: true,
  oneEntryPerMessage: false,
  silentPowerOff: false,
  partialFetches: false,
  queuedRequestBytesMax: 0,
  unwrittenBytesMax: 0,
  shippedConfig: false,
  wallClockStartMs: 0,
  defaultPartitions: 0,
  transactionAbortIntervalMs: 0,
  transactionPartitionVerification: true,
  groupConsumerHeartbeatIntervalMs: 0,
  groupConsumerSessionTimeoutMs: 0,
  groupMinSessionTimeoutMs: 0,
  groupMaxSessionTimeoutMs: 0,
  groupForcedSessionTimeoutMs: 0,
  groupForcedRebalanceTimeoutMs: 0,
};

/** Parses the seed and options of a `cluster` directive. Omitted options keep their defaults. */
export function clusterOf(d: Directive): { readonly seed: number; readonly options: RunOptions } {
  let seed = 1;
  const changed: Record<string, number | boolean | readonly string[]> = {};
  for (const { key, values } of d.args) {
    const text = values[0] ?? "";
    const defaultValue = Object.entries(KNOWN_OPTIONS).find(([name]) => name === key)?.[1];
    if (key === "seed") seed = wholeNumber(text, key);
    else if (key === "advertisedAddresses") changed[key] = values;
    else if (defaultValue === undefined) throw new DirectiveError(`unknown run option ${key}`);
    else if (typeof defaultValue === "boolean")
      changed[key] = oneOf(text, ["true", "false"], key) === "true";
    else changed[key] = key.endsWith("Us") ? durationUs(text) : wholeNumber(text, key);
  }
  return { seed, options: { ...DEFAULT_RUN_OPTIONS, ...changed } };
}
