import { join } from "node:path";
import { API, SignatureKind, SymbolFlags, TypeFlags } from "typescript/unstable/sync";
import type { Project, Type } from "typescript/unstable/sync";
import { normalizePath } from "vite";
import { splice } from "../../../core/workshop/engine/splice.ts";
import type { Region } from "../../../core/workshop/index.ts";
import { aliasSplices, pathOfAlias } from "../../../scripts/build/workshop/aliases.ts";
import type { Alias } from "../../../scripts/build/workshop/aliases.ts";
import { findRegion } from "../../../scripts/build/workshop/findRegion.ts";
import { ROOT, SourceFile } from "../../../scripts/build/workshop/sourceFile.ts";

/**
 * The types behind each name; a union has several. Besides identifiers, "=>" is the result of a call, "<Array>"
 * or "<Map>" stands for the values of that built-in class, and a name in quotes is a string that a value can be.
 */
export type Members = ReadonlyMap<string, readonly Type[]>;

/** The names with which the code of a region starts. */
export interface RegionScope {
  /** "{}" for a destructured parameter. */
  readonly parameters: readonly string[];
  /** "this" and "arguments[N]". */
  readonly received: Members;
  /** The file's imports and top-level declarations. */
  readonly topLevel: Members;
}

const PROJECT = join(ROOT, "core/tsconfig.json");
const PRIMITIVE = TypeFlags.NumberLike | TypeFlags.StringLike | TypeFlags.BooleanLike;
const BUILT_IN = /[\\/]lib\.[\w.]+\.d\.ts$/;

/** The compiler's view of the core with its aliases. */
export class CoreTypes {
  readonly #api: API;
  readonly #project: Project;
  readonly #aliased = new Map<string, SourceFile>();
  readonly #members = new Map<Type, Members>();

  constructor(aliases: readonly Alias[]) {
    for (const path of new Set(aliases.map(pathOfAlias))) {
      const file = SourceFile.read(path);
      const text = splice(file.text, aliasSplices(file, aliases));
      this.#aliased.set(normalizePath(path), new SourceFile(path, text));
    }
    const readFile = (path: string) => this.#aliased.get(normalizePath(path))?.text;
    this.#api = new API({ cwd: ROOT, fs: { readFile } });
    this.#project = this.#api.updateSnapshot({ openProjects: [PROJECT] }).getProject(PROJECT)!;
  }

  close(): void {
    this.#api.close();
  }

  /** The compiler's errors in the files that have aliases. */
  aliasErrors(): string[] {
    return [...this.#aliased.keys()].flatMap((path) =>
      this.#project.program
        .getSemanticDiagnostics(path)
        // Only stored code uses an alias.
        .filter(({ reportsUnnecessary }) => reportsUnnecessary !== true)
        .map(({ text }) => `${path}: ${text}`),
    );
  }

  scopeOf(region: Region): RegionScope {
    const { checker } = this.#project;
    const { file: shipped, name, node, owner } = findRegion(region);
    const { path, values, text } = this.#aliased.get(normalizePath(shipped.path)) ?? shipped;
    const atEnd = { document: path, position: text.length };
    const symbolOf = (value: string) =>
      checker.resolveName(value, SymbolFlags.Value | SymbolFlags.Alias, atEnd)!;
    const typeOf = (value: string): Type => checker.getTypeOfSymbol(symbolOf(value))!;

    const received = new Map<string, readonly Type[]>();
    let functions: readonly Type[];
    if (owner === null) functions = [typeOf(name)];
    else {
      const className = owner.id!.name;
      const instance = checker.getDeclaredTypeOfSymbol(symbolOf(className));
      received.set("this", [instance]);
      functions =
        this.membersOf([instance]).get(name) ?? this.membersOf([typeOf(className)]).get(name)!;
    }
    const [signature] = checker.getSignaturesOfType(functions[0]!, SignatureKind.Call);
    const parameters = node.params.map((parameter, at) => {
      received.set(`arguments[${at}]`, [checker.getParameterType(signature!, at)!]);
      return /^(\.\.\.)?[\w$]+/.exec(shipped.textOf(parameter))?.[0] ?? "{}";
    });
    const topLevel = new Map([...values].map((value) => [value, [typeOf(value)]]));
    return { parameters, received, topLevel };
  }

  /** The members that any of these types has, including private ones. */
  membersOf(types: readonly Type[]): Members {
    return merged(
      types.flatMap((type) => {
        if (!this.#members.has(type)) this.#members.set(type, this.#findMembers(type));
        return [...this.#members.get(type)!];
      }),
    );
  }

  /** The argument lists that these functions accept, such as "(key)" and "(key,header)". */
  callsOf(types: readonly Type[]): string[] {
    const { checker } = this.#project;
    const functions = types.map((type) => checker.getNonNullableType(type)!);
    const signatures = functions.flatMap((type) =>
      checker.getSignaturesOfType(type, SignatureKind.Call),
    );
    return signatures.flatMap((signature) => {
      // The compiler numbers destructured parameters.
      const names = signature.getParameters().map(({ name }) => name.replace(/^__\d+$/, "{}"));
      const lastRequired = names.findLastIndex(
        (_, at) =>
          !checker.isTypeAssignableTo(
            checker.getUndefinedType(),
            checker.getParameterType(signature, at)!,
          ),
      );
      const counts = Array.from(
        { length: names.length - lastRequired },
        (_, at) => lastRequired + 1 + at,
      );
      return counts.map((count) => `(${names.slice(0, count).join()})`);
    });
  }

  #findMembers(type: Type): Members {
    const { checker } = this.#project;
    if (type.isUnionType()) return this.membersOf(type.getTypes());
    if (type.isStringLiteralType()) {
      // Logic does not read sentences.
      return new Map(/^\w+$/.test(type.value) ? [[`"${type.value}"`, []]] : []);
    }
    if (type.isTypeParameter()) {
      const constraint = checker.getBaseConstraintOfType(type);
      return this.membersOf(constraint === undefined ? [] : [constraint]);
    }
    // A branded number has no members at run time.
    const parts = type.isIntersectionType() ? type.getTypes() : [type];
    if (parts.some(({ flags }) => (flags & PRIMITIVE) !== 0)) return new Map();
    if (!type.isObjectType() && !type.isIntersectionType()) return new Map();

    if (type.isTypeReference()) {
      const symbol = type.getSymbol();
      const typeArguments = checker.getTypeArguments(type);
      if (checker.isArrayLikeType(type)) return new Map([["<Array>", typeArguments]]);
      if (symbol?.declarations.some(({ path }) => BUILT_IN.test(path)) === true) {
        const className = symbol.name.replace(/^Readonly/, "");
        const at = className.endsWith("Map") ? 1 : 0;
        return new Map([[`<${className}>`, typeArguments.slice(at, at + 1)]]);
      }
    }
    const properties = checker.getPropertiesOfType(type).filter(({ name }) => name !== "prototype");
    const types = checker.getTypeOfSymbol(properties);
    const signatures = checker.getSignaturesOfType(type, SignatureKind.Call);
    return merged([
      ...properties.flatMap(({ name }, at) => {
        const identifier = /^(?:__#\d+@)?(#?[\w$]+)$/.exec(name)?.[1];
        return identifier === undefined ? [] : [[identifier, [types[at]!]] as const];
      }),
      ...signatures.map((each) => ["=>", [checker.getReturnTypeOfSignature(each)!]] as const),
    ]);
  }
}

function merged(entries: readonly (readonly [string, readonly Type[]])[]): Members {
  const members = new Map<string, readonly Type[]>();
  for (const [name, types] of entries) {
    members.set(name, [...new Set([...(members.get(name) ?? []), ...types])]);
  }
  return members;
}
