/** The small edits that can be made to a function, found in its syntax tree. */
import type { ESTree } from "vite";
import type { Splice } from "../../core/workshop/engine/splice.ts";
import type { SourceFile } from "../../scripts/build/workshop/sourceFile.ts";
import { isInert } from "../explore/measure/safetyCode.ts";

export const OPERATORS = ["condition", "boundary", "statement", "value"] as const;
export type Operator = (typeof OPERATORS)[number];

/** An edit of one node. A "value" mutation has no text until `neighborsOf` has provided one. */
export interface Mutation extends Omit<Splice, "text"> {
  readonly operator: Operator;
  readonly text: string | null;
  readonly node: ESTree.Node;
}

const BOUNDARIES: Readonly<Record<string, string>> = { "<": "<=", "<=": "<", ">": ">=", ">=": ">" };

/** For each type of node, the children whose value it uses. */
const VALUE_KEYS: Readonly<Record<string, readonly string[]>> = {
  ArrayExpression: ["elements"],
  AssignmentExpression: ["right"],
  BinaryExpression: ["left", "right"],
  CallExpression: ["arguments"],
  ConditionalExpression: ["consequent", "alternate"],
  NewExpression: ["arguments"],
  ObjectExpression: ["properties"],
  ReturnStatement: ["argument"],
  VariableDeclarator: ["init"],
};

/** In the order of the source. */
export function mutationsOf(node: ESTree.Node, file: SourceFile): readonly Mutation[] {
  if (isInert(node)) return [];
  const children = Object.values(node).flat().filter(isNode);
  return [...ownMutations(node, file), ...children.flatMap((child) => mutationsOf(child, file))];
}

function* ownMutations(node: ESTree.Node, file: SourceFile): Generator<Mutation, void> {
  const mutation = (operator: Operator, text: string | null, at = node): Mutation => {
    return { operator, text, node: at, start: at.start, end: at.end };
  };
  if (node.type === "LogicalExpression" && node.operator !== "??") {
    for (const side of [node.left, node.right]) yield mutation("condition", file.textOf(side));
  }
  if (node.type === "BinaryExpression") {
    const [left, right] = [file.textOf(node.left), file.textOf(node.right)];
    const moved = BOUNDARIES[node.operator];
    if (moved !== undefined) yield mutation("boundary", `${left} ${moved} ${right}`);
    if (["+", "-"].includes(node.operator) && right === "1") yield mutation("boundary", left);
  }
  if (isRemovable(node)) yield mutation("statement", "{}");
  for (const key of VALUE_KEYS[node.type] ?? []) {
    for (const child of [Reflect.get(node, key) as unknown].flat().filter(isNode)) {
      if (child.type === "Property" && child.shorthand) continue;
      const value = child.type === "Property" ? child.value : child;
      if (value.type === "Literal" && typeof value.value === "boolean") {
        yield mutation("value", `${!value.value}`, value);
      } else if (isPlainValue(value)) yield mutation("value", null, value);
    }
  }
}

function isRemovable(node: ESTree.Node): boolean {
  return node.type === "ExpressionStatement" || (node.type === "IfStatement" && !node.alternate);
}

/** A string, a variable, a field, or the result of a method without arguments. */
function isPlainValue(node: ESTree.Node): boolean {
  if (node.type === "Literal") return typeof node.value === "string";
  if (node.type === "CallExpression") return node.arguments.length === 0 && isPath(node.callee);
  return isPath(node) && node.type !== "ThisExpression";
}

function isPath(node: ESTree.Node): boolean {
  if (node.type === "Identifier") return node.name !== "undefined";
  if (node.type === "MemberExpression") return !node.computed && isPath(node.object);
  return node.type === "ThisExpression";
}

/** The other values that the function uses, nearest first. */
export function neighborsOf(
  value: Mutation,
  all: readonly Mutation[],
  file: SourceFile,
): readonly ESTree.Node[] {
  const distance = ({ start }: Mutation): number => Math.abs(start - value.start);
  return all
    .filter((other) => other.text === null && file.textOf(other) !== file.textOf(value))
    .sort((a, b) => distance(a) - distance(b))
    .map(({ node }) => node);
}

function isNode(value: unknown): value is ESTree.Node {
  return typeof value === "object" && value !== null && "type" in value && "start" in value;
}
