import { formatSeconds } from "@chronik/core/base";
import type { Moment } from "./sharedRun.ts";

/**
 * Generates a test that opens this run and asserts its current state, using the fixture in `docs/playwright.md`.
 * Untrusted text is escaped as JSON strings.
 */
export function playwrightScenario(address: string, { shared, world, title }: Moment): string {
  const { leader, term } = world.summary;
  const { traceHash } = shared.origin;
  const name = `${title}, ${formatSeconds(world.nowUs)}`;
  const facts = [`  expect(await cluster.hash()).toBe(${JSON.stringify(traceHash)});`];
  if (leader !== null) {
    facts.push(
      `  expect(await cluster.leader()).toEqual({ name: ${JSON.stringify(leader)}, term: ${term} });`,
    );
  }
  for (const partition of world.partitionNames.slice(0, PARTITIONS_MAX)) {
    const led = world.partitions[partition]?.leader ?? "nobody";
    facts.push(
      `  expect(await cluster.partitionLeader(${JSON.stringify(partition)})).toBe(${JSON.stringify(led)});`,
    );
  }
  return `import { expect, test } from "@chronik/core/playwright";

test(${JSON.stringify(name)}, async ({ cluster }) => {
  await cluster.open(${JSON.stringify(address)});
${facts.join("\n")}
});
`;
}

/** Keeps the generated test short. */
const PARTITIONS_MAX = 6;
