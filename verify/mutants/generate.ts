/** Draws mutants of the code that decides safety, without knowledge of the explorer. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { splice } from "../../core/workshop/engine/splice.ts";
import type { Region } from "../../core/workshop/index.ts";
import { functionsOf, qualifiedName } from "../../scripts/build/workshop/findRegion.ts";
import type { FoundRegion } from "../../scripts/build/workshop/findRegion.ts";
import { ROOT, SourceFile } from "../../scripts/build/workshop/sourceFile.ts";
import { isInert } from "../explore/measure/safetyCode.ts";
import type { SafetyFile } from "../explore/measure/safetyCode.ts";
import type { Bug } from "./mutant.ts";
import { mutationsOf, neighborsOf, OPERATORS } from "./mutations.ts";
import type { Mutation } from "./mutations.ts";
import { TypeChecker } from "./typeChecker.ts";

const ID_CHARS = 8;
/** The nearest neighbor of the same type may be out of scope, or excluded by a union. */
const NEIGHBORS_TRIED_MAX = 3;
const EXCERPT_CHARS_MAX = 160;

/** A place where a mutant can be made. Its ID changes only if that code or its function's name does. */
export interface Site extends SafetyFile {
  readonly id: string;
  readonly region: Region;
  readonly found: FoundRegion;
  readonly mutation: Mutation;
  /** All mutations of the same function. */
  readonly siblings: readonly Mutation[];
}

export interface Sample {
  readonly bugs: readonly Bug[];
  /** The IDs of the sites that were passed over, because they have no mutant that compiles. */
  readonly invalid: readonly string[];
}

export function sitesOf(files: readonly SafetyFile[]): readonly Site[] {
  return files.flatMap(({ path, area }) =>
    functionsOf(SourceFile.read(join(ROOT, path))).flatMap((found) => {
      const { file, node, range } = found;
      if ("type" in range && isInert(range as typeof node)) return [];
      const region = `${path}#${qualifiedName(found)}` as Region;
      const siblings = mutationsOf(node, file);
      const seen = new Map<string, number>();
      return siblings.map((mutation) => {
        const key = `${region} ${file.textOf(mutation)} ${mutation.text}`.replace(/\s+/g, " ");
        seen.set(key, (seen.get(key) ?? 0) + 1);
        const id = hash(`${key} ${seen.get(key)}`).slice(0, ID_CHARS);
        return { id, path, area, region, found, mutation, siblings };
      });
    }),
  );
}

/**
 * The operators take turns, and each draws uniformly from its sites. A site's rank depends only on its ID and the
 * seed, so an edit elsewhere leaves the sample as it is.
 */
export function drawSample(sites: readonly Site[], size: number, seed: number): Sample {
  const ranked = sites
    .map((site) => ({ site, rank: hash(`${seed} ${site.id}`) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .map(({ site }) => site);
  const queues = OPERATORS.map((operator) =>
    ranked.filter(({ mutation }) => mutation.operator === operator),
  );
  return withChecker((checker) => {
    const bugs: Bug[] = [];
    const invalid: string[] = [];
    while (bugs.length < size && queues.length > 0) {
      const at = bugs.length % queues.length;
      const site = queues[at]!.shift();
      const bug = site && bugAt(site, checker);
      if (site === undefined) queues.splice(at, 1);
      else if (bug) bugs.push(bug);
      else invalid.push(site.id);
    }
    return { bugs, invalid };
  });
}

/** The mutant of each site, or null if it does not compile. */
export function bugsAt(sites: readonly Site[]): readonly (Bug | null)[] {
  return withChecker((checker) => sites.map((site) => bugAt(site, checker)));
}

function withChecker<Result>(use: (checker: TypeChecker) => Result): Result {
  const checker = new TypeChecker();
  try {
    return use(checker);
  } finally {
    checker.close();
  }
}

function bugAt(site: Site, checker: TypeChecker): Bug | null {
  const { id, path, area, region, found, mutation } = site;
  const { file, range } = found;
  const { start, end } = mutation;
  const mutated = (text: string): string => splice(file.text, [{ start, end, text }]);
  const text = replacementsOf(site, checker).find((one) =>
    checker.compiles(file.path, mutated(one)),
  );
  if (text === undefined) return null;
  const line = file.text.slice(0, start).split("\n").length;
  const edited =
    file.textOf({ start: range.start, end: start }) +
    text +
    file.textOf({ start: end, end: range.end });
  const excerpt = (code: string): string => code.replace(/\s+/g, " ").slice(0, EXCERPT_CHARS_MAX);
  return {
    id,
    area,
    hunks: [[region, found.text, edited]],
    change: `${path}:${line}: ${excerpt(file.textOf(mutation))}  ->  ${excerpt(text)}`,
  };
}

function replacementsOf(site: Site, checker: TypeChecker): readonly string[] {
  const {
    mutation,
    siblings,
    found: { file },
  } = site;
  if (mutation.text !== null) return [mutation.text];
  const typeId = checker.typeIdOf(file.path, mutation.node);
  const texts = neighborsOf(mutation, siblings, file)
    .filter((neighbor) => checker.typeIdOf(file.path, neighbor) === typeId)
    .map((neighbor) => file.textOf(neighbor));
  return [...new Set(texts)].slice(0, NEIGHBORS_TRIED_MAX);
}

const hash = (text: string): string => createHash("sha256").update(text).digest("hex");
