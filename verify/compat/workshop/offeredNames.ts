/** Records the names that the Workshop offers to stored code, and finds those that the core has lost since. */
import type { Type } from "typescript/unstable/sync";
import { regionsOf, TASKS } from "../../../core/workshop/index.ts";
import type { Region, WorkshopTask } from "../../../core/workshop/index.ts";
import { SOLUTIONS } from "../../../core/workshop/exercises/solutions.ts";
import { regionName } from "../../../ui/screens/workshop/workshop.ts";
import { findRegion } from "../../../scripts/build/workshop/findRegion.ts";
import type { CoreTypes, Members } from "./coreTypes.ts";

export interface OfferedNames {
  /** The regions of each task. */
  readonly tasks: Readonly<Record<string, readonly Region[]>>;
  /** `names` is an index into `shapes`. */
  readonly regions: Readonly<
    Record<Region, { readonly parameters: readonly string[]; readonly names: number }>
  >;
  /** Space-separated names (see `Members`) and argument lists. In "log:7", shape 7 has the members of `log`. */
  readonly shapes: readonly string[];
}

/** As deep as the editor's completion, which reaches `r.log.lastIndex`. */
const OFFERED_DEPTH = 2;
/** Beyond that, and from top-level names, only the members that a task's own code mentions are recorded. */
const MENTIONED_DEPTH = 5;
const ALIASES_FILE = "scripts/build/workshop/aliases.ts";

const isIdentifier = (name: string): boolean => /^#?[\w$]+$/.test(name);

export function recordNames(core: CoreTypes): OfferedNames {
  const shapes = new Map<string, number>();
  function shapeOf(names: readonly string[]): number {
    const text = names.toSorted().join(" ");
    if (!shapes.has(text)) shapes.set(text, shapes.size);
    return shapes.get(text)!;
  }

  const regions = [...new Set(TASKS.flatMap(regionsOf))].map((region) => {
    const mentioned = mentionedIn(region);
    /** `depth` counts the identifiers on the way to the members of `types`. */
    function entryOf(name: string, types: readonly Type[], depth: number, offered: number): string {
      const names = [...core.membersOf(types)].flatMap(([member, inner]) => {
        if (!isIdentifier(member)) {
          const isOffered =
            depth <= offered || (depth <= MENTIONED_DEPTH && !member.startsWith('"'));
          return isOffered || mentioned.has(member) ? entryOf(member, inner, depth, offered) : [];
        }
        if (member.startsWith("#") && name !== "this") return [];
        const isOffered = depth < offered || (depth < MENTIONED_DEPTH && mentioned.has(member));
        return isOffered ? entryOf(member, inner, depth + 1, offered) : [];
      });
      if (mentioned.has(name)) names.push(...new Set(core.callsOf(types)));
      return names.length === 0 ? name : `${name}:${shapeOf(names)}`;
    }
    const { parameters, received, topLevel } = core.scopeOf(region);
    const names = shapeOf([
      ...[...received].map(([name, types]) => entryOf(name, types, 0, OFFERED_DEPTH)),
      ...[...topLevel].map(([name, types]) =>
        mentioned.has(name) ? entryOf(name, types, 1, 0) : name,
      ),
    ]);
    return [region, { parameters, names }] as const;
  });
  return {
    tasks: Object.fromEntries(TASKS.map((task) => [task.id, regionsOf(task)])),
    regions: Object.fromEntries(regions),
    shapes: [...shapes.keys()],
  };
}

/** The identifiers and one-word strings in the shipped code of a region, and in the tasks that edit it. */
function mentionedIn(region: Region): ReadonlySet<string> {
  const codeOf = (task: WorkshopTask): readonly string[] => {
    if (task.kind === "bug") {
      return [task, ...(task.fixes ?? [])].flatMap(({ hunks }) => hunks.map(([, , text]) => text));
    }
    if (task.kind !== "exercise") return [];
    return [...task.names.map(([name]) => name), ...Object.values(SOLUTIONS[task.id]!.right)];
  };
  const tasks = TASKS.filter((task) => regionsOf(task).includes(region));
  const code = [findRegion(region).text, ...tasks.flatMap(codeOf)].join("\n");
  return new Set(code.replace(/\/\/.*/g, "").match(/"\w+"|#?[\w$]+/g));
}

/** Describes each recorded name that stored code can no longer use, and how to bring it back. */
export function lostNames(offered: OfferedNames, core: CoreTypes): string[] {
  const problems = new Set<string>();
  /** The current region of each recorded one. A function may move to another file. */
  const successors = new Map<Region, Region>();
  for (const [id, regions] of Object.entries(offered.tasks)) {
    const task = TASKS.find((each) => each.id === id);
    if (task === undefined) problems.add(`Task ${id} no longer exists. Restore its ID.`);
    const current = task === undefined ? [] : regionsOf(task);
    for (const was of task === undefined ? [] : regions) {
      const region = current.includes(was)
        ? was
        : current.find((is) => regionName(is) === regionName(was));
      if (region !== undefined) successors.set(was, region);
      else {
        problems.add(
          `Task ${id} no longer edits ${regionName(was)}. Keep that function and its name; it may move to another file.`,
        );
      }
    }
  }

  /** Many regions receive the same objects, whose lost members need only one report. */
  const compared = new Set<string>();
  for (const [was, region] of successors) {
    const { parameters, names } = offered.regions[was]!;
    const scope = core.scopeOf(region);
    const isKept = (name: string, at: number): boolean =>
      at < scope.parameters.length &&
      (name === scope.parameters[at] || [name, scope.parameters[at]].includes("{}"));
    if (!parameters.every(isKept)) {
      problems.add(
        `The parameters of ${region} were (${parameters.join(", ")}), but are (${scope.parameters.join(", ")}). Keep their names and order, and add new ones at the end.`,
      );
      continue;
    }
    const [file] = region.split("#");
    const shown = (path: string): string =>
      path.replace(/^arguments\[(\d+)\]/, (all, at: string) => parameters[Number(at)] ?? all);
    function compare(shape: number, types: readonly Type[], members: Members, path: string): void {
      for (const entry of offered.shapes[shape]!.split(" ")) {
        const [name = "", inner] = entry.split(":");
        const longer = path !== "" && isIdentifier(name) ? `${path}.${name}` : path + name;
        const found = members.get(name);
        if (name.startsWith("(")) {
          if (core.callsOf(types).includes(name)) continue;
          problems.add(
            `Stored code in ${file} can no longer call ${shown(longer)}. Restore the parameters, or rename the function and add an alias to ${ALIASES_FILE}.`,
          );
        } else if (found === undefined) {
          problems.add(
            `Stored code in ${file} can no longer use ${shown(longer)}. Restore it, or add an alias to ${ALIASES_FILE}.`,
          );
        } else if (inner !== undefined) {
          const key = `${inner} ${found.map(({ id }) => id).join()}`;
          if (compared.has(key)) continue;
          compared.add(key);
          compare(Number(inner), found, core.membersOf(found), longer);
        }
      }
    }
    compare(names, [], new Map([...scope.topLevel, ...scope.received]), "");
  }
  return [...problems];
}
