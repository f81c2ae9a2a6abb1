import { describe, test } from "vitest";

/**
 * Defines tests of a directory that is not part of the repository, and whose path is in an environment variable.
 * Without the variable, one skipped test replaces them, and `npm test` prints its reason.
 */
export function describeExternalData(
  name: string,
  variable: string,
  defineTests: (directory: string) => void,
): void {
  const directory = process.env[variable] ?? "";
  if (directory !== "") return void describe(name, () => defineTests(directory));
  test(name, ({ task, skip }) => {
    const skipReason = `${variable} is not set (see CONTRIBUTING.md)`;
    Object.assign(task.meta, { skipReason });
    skip(skipReason);
  });
}
