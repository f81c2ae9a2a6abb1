/** A function of the core, extracted and highlighted at build time (scripts/build/markedLines.ts). */
export interface CodeLines {
  /** For example "core/broker/consensus/readyLoop.ts". */
  readonly file: string;
  /** The URL of the first deciding line; null if the package names no repository. */
  readonly href: string | null;
  readonly lines: readonly CodeLine[];
}

export interface CodeLine {
  readonly number: number;
  /** Whether this line decided the lesson's outcome. */
  readonly isDeciding: boolean;
  readonly tokens: readonly (readonly [kind: TokenKind, text: string])[];
}

export type TokenKind = "plain" | "keyword" | "literal" | "call" | "comment";
