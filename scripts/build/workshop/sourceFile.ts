import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseSync } from "vite";
import type { ESTree } from "vite";

export const ROOT = join(import.meta.dirname, "../../..");

interface Range {
  readonly start: number;
  readonly end: number;
}

/** A top-level declaration. */
export interface Declared {
  readonly file: SourceFile;
  readonly node: ESTree.Declaration | ESTree.VariableDeclarator;
  /** The whole statement, including any `export`. */
  readonly statement: Range;
}

const parsedFiles = new Map<string, SourceFile>();

/** A parsed TypeScript file, in which names can be traced to their declarations. */
export class SourceFile {
  readonly path: string;
  readonly text: string;
  /** The top-level declarations. The last of several overloads is the implementation. */
  readonly declared = new Map<string, Declared>();
  /** The imports and top-level declarations that exist at run time. */
  readonly values = new Set<string>();
  readonly #imported = new Map<string, { readonly from: string; readonly name: string }>();
  readonly #exportsAllOf: string[] = [];
  readonly #comments: readonly (Range & { readonly value: string })[];

  /** `path` is absolute. A file is parsed again only if it has changed. */
  static read(path: string): SourceFile {
    const text = readFileSync(path, "utf8");
    if (parsedFiles.get(path)?.text !== text) parsedFiles.set(path, new SourceFile(path, text));
    return parsedFiles.get(path)!;
  }

  constructor(path: string, text: string) {
    this.path = path;
    this.text = text;
    const { program, comments } = parseSync(path, text);
    this.#comments = comments;
    for (const statement of program.body) this.#add(statement);
  }

  /** Follows imports and re-exports. Null for globals, and for names from packages. */
  resolve(name: string): Declared | null {
    const own = this.declared.get(name);
    if (own !== undefined) return own;
    const imported = this.#imported.get(name);
    const candidates = imported ? [imported] : this.#exportsAllOf.map((from) => ({ from, name }));
    for (const candidate of candidates.filter(({ from }) => from.startsWith("."))) {
      const file = SourceFile.read(join(dirname(this.path), candidate.from));
      const found = file.resolve(candidate.name);
      if (found !== null) return found;
    }
    return null;
  }

  textOf({ start, end }: Range): string {
    return this.text.slice(start, end);
  }

  /** The documentation comment above a declaration, as one line. */
  docOf({ start }: Range): string | undefined {
    const doc = this.#comments.findLast(({ end }) => end <= start);
    if (doc === undefined || !doc.value.startsWith("*")) return undefined;
    if (this.text.slice(doc.end, start).trim() !== "") return undefined;
    return doc.value
      .replace(/^\s*\*/gm, "")
      .replace(/\s+/g, " ")
      .trim();
  }

  #add(statement: ESTree.Statement | ESTree.Directive): void {
    if (statement.type === "ImportDeclaration") {
      for (const specifier of statement.specifiers) {
        const { name } = specifier.local;
        const isNamed = specifier.type === "ImportSpecifier";
        if (isNamed) this.#import(name, specifier.imported, statement.source);
        const isType =
          statement.importKind === "type" || (isNamed && specifier.importKind === "type");
        if (!isType) this.values.add(name);
      }
    } else if (statement.type === "ExportAllDeclaration") {
      this.#exportsAllOf.push(statement.source.value);
    } else if (statement.type === "ExportNamedDeclaration") {
      const { declaration, specifiers, source } = statement;
      if (declaration !== null) this.#declare(declaration, statement);
      for (const { exported, local } of specifiers) {
        if (source !== null) this.#import(this.textOf(exported), local, source);
      }
    } else if (statement.type.endsWith("Declaration")) {
      this.#declare(statement as ESTree.Declaration, statement);
    }
  }

  #import(name: string, original: Range, { value: from }: ESTree.StringLiteral): void {
    this.#imported.set(name, { from, name: this.textOf(original) });
  }

  #declare(declaration: ESTree.Declaration, statement: Range): void {
    const isValue =
      !declaration.type.startsWith("TS") && !this.textOf(declaration).startsWith("declare ");
    const isVariable = declaration.type === "VariableDeclaration";
    for (const node of isVariable ? declaration.declarations : [declaration]) {
      if (node.id?.type !== "Identifier") continue;
      this.declared.set(node.id.name, { file: this, node, statement });
      if (isValue) this.values.add(node.id.name);
    }
  }
}
