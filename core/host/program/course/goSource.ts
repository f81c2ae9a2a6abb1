/** Reads Go files as far as is needed to move them into another module. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decodeText } from "../../../base/decodeText.ts";

export interface GoFile {
  readonly name: string;
  readonly path: string;
  readonly text: string;
  /** The text with spaces in place of its comments. */
  readonly code: string;
}

const STRING_OR_COMMENT =
  /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`|\/\/[^\n]*|\/\*[^]*?\*\//g;

const PACKAGE_CLAUSE = /^\s*package\s+(\w+)/;

export const readText = (path: string): string => decodeText(readFileSync(path), TextDecoder).text;

/** Like Go, this ignores names that start with a dot or an underscore. */
export function readGoFiles(folder: string): GoFile[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && /^[^._].*\.go$/.test(entry.name))
    .map(({ name }) => {
      const path = join(folder, name);
      const text = readText(path);
      const code = text.replace(STRING_OR_COMMENT, (token) =>
        token.startsWith("/") ? token.replace(/[^\n]/g, " ") : token,
      );
      return { name, path, text, code };
    });
}

export const packageName = ({ code }: GoFile): string | undefined => PACKAGE_CLAUSE.exec(code)?.[1];

/**
 * Replaces each import path, and adds a hook to each loop that might spin, which would stop the simulated clock.
 * Compiler errors and stack traces name the original file and line.
 */
export function relocate(
  { name, path, text, code }: GoFile,
  replace: (importPath: string) => string,
): string {
  const importsEnd = code.search(/^\s*(?:func|type|var|const)\b|$(?![^])/m);
  const loops = [
    ...code.matchAll(/^[ \t]*for\b(?!.*\brange\b)(?:[^;{\n]*|[ \t]*;[^{\n]*)\{(?=[ \t\r]*$)/gm),
  ];
  let result = text;
  for (const { 0: header, index } of loops.reverse()) {
    const end = index + header.length;
    result = `${result.slice(0, end)} chronik.ObserveLoop(${JSON.stringify(`${name}:${index}`)});${result.slice(end)}`;
  }
  for (const { 0: quoted, index } of [
    ...code.slice(0, importsEnd).matchAll(/["`][^"`\n]+["`]/g),
  ].reverse()) {
    result = `${result.slice(0, index)}"${replace(quoted.slice(1, -1))}"${result.slice(index + quoted.length)}`;
  }
  const clauseEnd = PACKAGE_CLAUSE.exec(code)?.[0].length ?? 0;
  if (loops.length > 0)
    result = `${result.slice(0, clauseEnd)}; import chronik "lab/sync"${result.slice(clauseEnd)}`;
  return `//line ${path}:1:1\n${result}`;
}
