import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";
import type { CodeLines } from "../../ui/screens/lesson/codeLines.ts";
import { markedFunction } from "./markedFunction.ts";

const REQUEST = /^lines:([^#]+)#([\w-]+)$/;
/** The \0 prefix makes other plugins skip the module. */
const LOADED = /^\0lines:([^#]+)#([\w-]+)$/;

/**
 * Lets a lesson import a highlighted function at build time. The deciding lines follow a comment such as
 * "// lesson save-first" or "// lesson save-first, 3 lines", or "// rule commit" for a message's rule. The
 * function is imported by that name:
 *
 * import lines from "lines:core/broker/consensus/readyLoop.ts#save-first";
 */
export function markedLines(root: string): Plugin {
  const { repository } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  return {
    name: "marked-lines",
    enforce: "pre",
    resolveId: { filter: { id: REQUEST }, handler: (id) => `\0${id}` },
    load: {
      filter: { id: LOADED },
      handler(id) {
        const [, file = "", mark = ""] = LOADED.exec(id) ?? [];
        const path = join(root, file);
        this.addWatchFile(path);
        const lines = markedFunction(readFileSync(path, "utf8"), mark);
        if (lines === null) {
          return this.error(`${file} has no "// lesson ${mark}" in a function. Add that comment.`);
        }
        const line = lines.find(({ isDeciding }) => isDeciding)?.number ?? 1;
        const code: CodeLines = { file, href: sourceUrl(repository, file, line), lines };
        return { code: `export default ${JSON.stringify(code)}`, moduleType: "js" };
      },
    },
  };
}

/** A line's URL, given the `repository` field of package.json; null unless that is an HTTPS URL. */
export function sourceUrl(
  repository: string | { readonly url: string } | undefined,
  file: string,
  line: number,
): string | null {
  const url = typeof repository === "object" ? repository.url : (repository ?? "");
  const home = /^(?:git\+)?(https:\/\/.+?)(?:\.git)?\/?$/.exec(url)?.[1];
  return home === undefined ? null : `${home}/blob/HEAD/${file}#L${line}`;
}
