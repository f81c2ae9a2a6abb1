import type { FlightKind } from "@chronik/core/view";

/** The first six colors differ the most, even with a color vision deficiency. Terms 7 to 12 get the others. */
const HUES = [1, 2, 3, 4, 5, 0, 6, 7, 8, 9, 10, 11];

export const termHue = (term: number): number => HUES[(term - 1) % HUES.length] ?? 0;

/** The design token of a term's color. */
export const termToken = (term: number): string => `term-${termHue(term)}`;

/** Maps each term to a term whose color it takes, so that up to 12 terms in one picture all differ. */
export function distinctHues(terms: readonly number[]): Record<number, number> {
  const taken = new Set<number>();
  const pairs = [...new Set(terms)]
    .filter((term) => term > 0)
    .sort((a, b) => a - b)
    .map((term) => {
      if (taken.size === HUES.length) taken.clear();
      let substitute = term;
      while (taken.has(termHue(substitute))) substitute++;
      taken.add(termHue(substitute));
      return [term, substitute] as const;
    });
  return Object.fromEntries(pairs);
}

export type MessageHue = "vote" | "append" | "snapshot" | "client";

export function messageHue(kind: FlightKind): MessageHue {
  switch (kind) {
    case "vote":
    case "preVote":
      return "vote";
    case "append":
    case "heartbeat":
      return "append";
    case "snapshot":
      return "snapshot";
    case "produce":
    case "fetch":
    case "client":
      return "client";
  }
}
