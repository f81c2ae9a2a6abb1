/** Generated mutants that break no promise, by ID, with the reason. A language model labelled them. */
export const HARMLESS: Readonly<Record<string, string>> = {};
