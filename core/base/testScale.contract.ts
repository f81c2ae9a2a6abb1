// Declared here because the page's projects, whose tests import this file, have no Node.js types.
declare const process: { readonly env: Readonly<Record<string, string | undefined>> };

const scale = process.env["CHRONIK_TEST_SCALE"] ?? "quick";
if (scale !== "quick" && scale !== "integration" && scale !== "full") {
  throw new Error(
    `Invalid CHRONIK_TEST_SCALE "${scale}". Set it to "quick", "integration" or "full".`,
  );
}

export const TIER: "quick" | "integration" | "full" = scale;

/** True in `npm run test:full`. Coverage thresholds apply only then, because they assume the full number of runs. */
export const IS_FULL_SCALE: boolean = scale === "full";

/** The number of random examples or seeds to run: `count` at full scale, otherwise a tenth of it. */
export function scaled(count: number): number {
  return IS_FULL_SCALE ? count : Math.ceil(count / 10);
}

/** The cases of an enumeration to run: all of them at full scale, otherwise every tenth, starting at `first`. */
export function sampled<Case>(cases: Iterable<Case>, first: number = 0): Case[] {
  return [...cases].filter((_, at) => IS_FULL_SCALE || at % 10 === first);
}
