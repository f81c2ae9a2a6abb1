import { parseSync, Visitor } from "vite";
import type { CodeLine, TokenKind } from "../../ui/screens/lesson/codeLines.ts";

interface Range {
  readonly start: number;
  readonly end: number;
}

type Parsed = ReturnType<typeof parseSync>;

const MARK = /^\s*\/\/ (?:lesson|rule) ([\w-]+)(?:, (\d+) lines)?$/;
const KEYWORD =
  /\b(?:as|break|case|catch|const|continue|default|else|export|finally|for|function|get|if|in|instanceof|let|new|of|private|readonly|return|static|switch|this|throw|try|typeof|void|while)\b/g;

/**
 * The function that contains the comment "// lesson `mark`", highlighted and with its doc comment. The lines
 * below each such comment are deciding. Null if no function contains the comment.
 */
export function markedFunction(text: string, mark: string): readonly CodeLine[] | null {
  const lines = linesOf(text);
  const deciding = new Set(
    lines.flatMap((line, at) => {
      const [, name, count = 1] = MARK.exec(line.text) ?? [];
      return name === mark ? lines.slice(at + 1, at + 1 + Number(count)) : [];
    }),
  );
  const [first] = deciding;
  if (first === undefined) return null;
  const parsed = parseSync("source.ts", text);
  const whole = functionAround(parsed, text, first);
  if (whole === null) return null;
  const kinds = tokenKinds(parsed, text);
  const shown = lines.filter((line) => overlaps(line, whole) && !MARK.test(line.text));
  const indent = shown[0]?.text.search(/\S/) ?? 0;
  return shown.map((line) => ({
    number: line.number,
    isDeciding: deciding.has(line),
    tokens: tokensOf(text, kinds, { start: line.start + indent, end: line.end }),
  }));
}

function linesOf(text: string): readonly (Range & { number: number; text: string })[] {
  return Array.from(text.matchAll(/^.*$/gm), ({ 0: line, index }, at) => ({
    number: at + 1,
    text: line,
    start: index,
    end: index + line.length,
  }));
}

const overlaps = (a: Range, b: Range): boolean => a.start < b.end && b.start <= a.end;

/** The outermost function or method, since a callback alone has no name to orient the reader. */
function functionAround({ program, comments }: Parsed, text: string, line: Range): Range | null {
  const found: Range[] = [];
  const add = (node: Range): void => void found.push(node);
  new Visitor({
    FunctionDeclaration: add,
    MethodDefinition: add,
    VariableDeclarator: (node) => {
      if (node.init?.type === "ArrowFunctionExpression") add(node);
    },
    Property: (node) => {
      if (node.value.type.endsWith("FunctionExpression")) add(node);
    },
  }).visit(program);
  const whole = found.find((node) => overlaps(line, node));
  if (whole === undefined) return null;
  const lineStart = text.lastIndexOf("\n", whole.start);
  const doc = comments.find(({ type, end }) => type === "Block" && end === lineStart);
  return { start: (doc ?? whole).start, end: whole.end };
}

/** The kind of each character. The syntax tree overrides words that only look like keywords. */
function tokenKinds({ program, comments }: Parsed, text: string): readonly TokenKind[] {
  const kinds = Array<TokenKind>(text.length).fill("plain");
  const paint = (kind: TokenKind, { start, end }: Range): void => void kinds.fill(kind, start, end);
  for (const { 0: word, index } of text.matchAll(KEYWORD)) {
    paint("keyword", { start: index, end: index + word.length });
  }
  const paintName = ({ start, name }: Range & { name: string }): void =>
    paint("plain", { start, end: start + name.length });
  new Visitor({
    Identifier: paintName,
    PrivateIdentifier: (node) => paint("plain", node),
    Literal: (node) => paint("literal", node),
    TemplateElement: (node) => paint("literal", node),
    "CallExpression:exit": ({ callee }) => {
      const name = callee.type === "MemberExpression" ? callee.property : callee;
      if (name.type.endsWith("Identifier")) paint("call", name);
    },
  }).visit(program);
  for (const comment of comments) paint("comment", comment);
  return kinds;
}

function tokensOf(text: string, kinds: readonly TokenKind[], line: Range): CodeLine["tokens"] {
  const tokens: [TokenKind, string][] = [];
  for (let at = line.start; at < line.end; at++) {
    const kind = kinds[at] ?? "plain";
    const last = tokens.at(-1);
    if (last?.[0] === kind) last[1] += text.charAt(at);
    else tokens.push([kind, text.charAt(at)]);
  }
  return tokens;
}
