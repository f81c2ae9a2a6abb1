import { expect, test } from "vitest";
import { IS_FULL_SCALE } from "../../../core/base/testScale.contract.ts";
import { explorerOf, PROFILE_NAMES } from "./profiles.ts";

test.each(PROFILE_NAMES)("the %s profile finds no violation in the shipped code", (profile) => {
  const explorer = explorerOf({ profile, seed: 1 });
  while (explorer.runs < (IS_FULL_SCALE ? 50 : 2)) expect(explorer.next()?.verdict).toBeUndefined();
});
