import { join } from "node:path";
import { API, SignatureKind } from "typescript/unstable/sync";
import type { Project } from "typescript/unstable/sync";
import type { ESTree } from "vite";
import { ROOT } from "../../scripts/build/workshop/sourceFile.ts";

const CONFIG = join(ROOT, "core/tsconfig.json");
/** A mutant may leave a name unused, or code unreachable. */
const IGNORED_CODES = [6133, 6138, 6192, 6196, 6198, 7027];

/** Checks edited files of the core without writing them. */
export class TypeChecker {
  readonly #edited = new Map<string, string>();
  readonly #api = new API({ cwd: ROOT, fs: { readFile: (path) => this.#edited.get(path) } });
  readonly #shipped = this.#api.updateSnapshot({ openProjects: [CONFIG] }).getProject(CONFIG)!;

  /** Equal for two values of the same type. Literals count as their base type. */
  typeIdOf(path: string, value: ESTree.Node): number | undefined {
    const { checker }: Project = this.#shipped;
    const named = value.type === "CallExpression" ? value.callee : value;
    const { start } = named.type === "MemberExpression" ? named.property : named;
    let type = checker.getTypeAtPosition(path, start);
    if (type !== undefined && named !== value) {
      const [signature] = checker.getSignaturesOfType(type, SignatureKind.Call);
      type = signature && checker.getReturnTypeOfSignature(signature);
    }
    return type && checker.getBaseTypeOfLiteralType(type)?.id;
  }

  /** Whether the file would compile with this text. */
  compiles(path: string, text: string): boolean {
    const changed = [...this.#edited.keys(), path];
    this.#edited.clear();
    this.#edited.set(path, text);
    const snapshot = this.#api.updateSnapshot({ fileChanges: { changed } });
    const { program } = snapshot.getProject(CONFIG)!;
    const errors = [
      ...program.getSyntacticDiagnostics(path),
      ...program.getSemanticDiagnostics(path),
    ];
    snapshot.dispose();
    return errors.every(({ code }) => IGNORED_CODES.includes(code));
  }

  close(): void {
    this.#api.close();
  }
}
