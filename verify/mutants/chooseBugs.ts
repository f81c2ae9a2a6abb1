import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { FAMOUS_BUGS } from "../../core/workshop/index.ts";
import { callerFolder } from "../../scripts/callerFolder.ts";
import type { SafetyFile } from "../explore/measure/safetyCode.ts";
import { bugsAt, sitesOf } from "./generate.ts";
import type { Bug, Mutant } from "./mutant.ts";
import { MUTANTS } from "./mutants.ts";

const bugOf = ({ id, area, hunk }: Mutant): Bug => ({ id, area, hunks: [hunk] });

/**
 * Each name is an ID, or a module that exports lists of `Mutant`s. No names select the built-in list.
 *
 * @throws RangeError if a name is neither.
 */
export async function namedBugs(
  names: readonly string[],
  files: readonly SafetyFile[],
): Promise<readonly Bug[]> {
  if (names.length === 0) return MUTANTS.map(bugOf);
  const famous = FAMOUS_BUGS.flatMap((bug) =>
    bug.kind === "bug" ? [{ id: bug.id, area: bug.check.profile, hunks: bug.hunks }] : [],
  );
  const known = new Map([...famous, ...MUTANTS.map(bugOf)].map((bug) => [bug.id, bug]));
  if (!names.every((name) => known.has(name))) {
    const sites = sitesOf(files).filter(({ id }) => names.includes(id));
    for (const bug of bugsAt(sites)) if (bug !== null) known.set(bug.id, bug);
  }
  const lists = await Promise.all(names.map(async (name) => known.get(name) ?? readList(name)));
  return lists.flat();
}

async function readList(name: string): Promise<readonly Bug[]> {
  const path = resolve(callerFolder("bench"), name);
  if (!existsSync(path)) {
    throw new RangeError(
      `Unknown bug "${name}". Use the ID of a mutant or famous bug, or the path of a list of mutants.`,
    );
  }
  const exported = Object.values((await import(pathToFileURL(path).href)) as object).flat();
  const mutants = [...new Set(exported)].filter((one) => Array.isArray(one?.hunk)) as Mutant[];
  if (mutants.length > 0) return mutants.map(bugOf);
  throw new RangeError(`${name} has no mutants. Export a list of { id, area, hunk }.`);
}
