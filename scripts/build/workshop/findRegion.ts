import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ESTree } from "vite";
import type { Region } from "../../../core/workshop/index.ts";
import { ROOT, SourceFile } from "./sourceFile.ts";

/** A function of the core, located in its file. */
export interface FoundRegion {
  readonly file: SourceFile;
  readonly name: string;
  /** The class of a method or getter. */
  readonly owner: ESTree.Class | null;
  readonly node: ESTree.Function | ESTree.ArrowFunctionExpression;
  /** Without `export`, lesson marks and the common indentation. */
  readonly text: string;
  readonly firstLine: number;
  /** The whole declaration in the file. */
  readonly range: ESTree.Span;
}

/** @throws Error unless the region names exactly one function. */
export function findRegion(region: Region): FoundRegion {
  const [, path = "", wanted = ""] = /^([^#]*)#(.*)$/.exec(region) ?? [];
  if (!path.endsWith(".ts") || !existsSync(join(ROOT, path))) {
    throw new Error(`The file of region ${region} does not exist.`);
  }
  const all = functionsOf(SourceFile.read(join(ROOT, path)));
  const exact = all.filter((one) => qualifiedName(one) === wanted);
  const matches = exact.length > 0 ? exact : all.filter(({ name }) => name === wanted);
  if (matches.length === 1) return matches[0]!;
  const choices = (matches.length > 0 ? matches : all).map(qualifiedName).join(", ");
  const problem = matches.length > 0 ? "is ambiguous" : "does not exist";
  throw new Error(`Region ${region} ${problem}. Use one of: ${choices}.`);
}

export function qualifiedName({ owner, name }: FoundRegion): string {
  return owner === null ? name : `${owner.id?.name}.${name}`;
}

/** Every function of the file that can be a region. */
export function functionsOf(file: SourceFile): readonly FoundRegion[] {
  return [...file.declared].flatMap(([name, { node, statement }]): FoundRegion[] => {
    if (node.type === "ClassDeclaration") return methodsOf(file, node);
    const value = node.type === "VariableDeclarator" ? node.init : node;
    if (value?.type !== "FunctionDeclaration" && value?.type !== "ArrowFunctionExpression")
      return [];
    return [{ file, name, owner: null, node: value, ...excerpt(file, statement) }];
  });
}

function methodsOf(file: SourceFile, owner: ESTree.Class): FoundRegion[] {
  return owner.body.body.flatMap((member) => {
    if (member.type !== "MethodDefinition" || member.value.body === null) return [];
    if (member.kind !== "method" && member.kind !== "get") return [];
    const name = file.textOf(member.key);
    return [{ file, name, owner, node: member.value, ...excerpt(file, member) }];
  });
}

function excerpt(
  file: SourceFile,
  range: ESTree.Span,
): Pick<FoundRegion, "text" | "firstLine" | "range"> {
  const linesBefore = file.text.slice(0, range.start).split("\n");
  const text = file
    .textOf(range)
    .replace(/^export /, "")
    .replace(/^ *\/\/ (?:lesson|rule) .*\n/gm, "")
    .replaceAll(`\n${linesBefore.at(-1)}`, "\n");
  return { text, firstLine: linesBefore.length, range };
}
