import { expect, test } from "vitest";
import { INVARIANT_IDS } from "../../core/machines/options/invariantIds.ts";
import { COORDINATORS_MATCH_LOGS } from "../../core/invariants/rules.ts";
import { editOf } from "../../core/workshop/index.ts";
import type { Hunk, ProfileName } from "../../core/workshop/index.ts";
import { engineUrl } from "../../scripts/build/workshop/loadEngine.ts";
import { sourcesOf } from "../../scripts/build/workshop/regionSources.ts";
import type * as Engine from "./engine.ts";
import { ENGINE_ENTRY } from "./searcher.ts";

const RUNS_MAX = 20;
const DECODE = "core/broker/groups/offsetsRecord.ts#decodeOffsetsRecord";
const DECODE_VALUE = "core/broker/groups/offsetsRecord.ts#decodeValue";
const IS_EMPTY = "core/broker/groups/offsetStore.ts#isEmpty";
const COMPLETE = "core/broker/transactions/transitions.ts#complete";
const regions = [DECODE, DECODE_VALUE, IS_EMPTY, COMPLETE] as const;
const engine = (await import(await engineUrl(regions, ENGINE_ENTRY))) as typeof Engine;

function firstFailure(profile: ProfileName, hunk: Hunk): string | undefined {
  expect(engine.applyEdit(editOf([hunk], sourcesOf(regions)))).toBeNull();
  const skippedInvariants = INVARIANT_IDS.filter((id) => id !== COORDINATORS_MATCH_LOGS.id);
  const options = { nodeCount: 1, standalone: true, skippedInvariants };
  const explorer = engine.explorerOf({ profile, seed: 1, options });
  let finding = explorer.next();
  while (finding === null && explorer.runs < RUNS_MAX) finding = explorer.next();
  return finding?.verdict.text;
}

test("finds a coordinator that takes a damaged value for a deletion", () => {
  const hunk: Hunk = [DECODE_VALUE, "? undefined : value", "? null : (value ?? null)"];
  expect(firstFailure("coordinators", hunk)).toBe(
    "n1 would load a record whose value is cut short.",
  );
});

test("finds a coordinator that cannot load the offsets of an earlier release", () => {
  const hunk: Hunk = [DECODE, "key === null", "key === null || (key[1] === 1 && value?.[1] === 3)"];
  expect(firstFailure("coordinators", hunk)).toMatch(
    /^n1 would load nothing instead of .* version 3\.$/,
  );
});

test("finds a group that counts as empty although a transaction has an offset for it", () => {
  const hunk: Hunk = [IS_EMPTY, " && this.#pending.size === 0", ""];
  expect(firstFailure("coordinators", hunk)).toMatch(
    /^n1 would misjudge whether a group has offsets/,
  );
});

test("finds a coordinator that keeps a producer ID whose epochs are exhausted", () => {
  const hunk: Hunk = [COMPLETE, "...nextProducer(known),", ""];
  expect(firstFailure("transactions", hunk)).toMatch(/in epoch 32767.* after its last marker\.$/);
});
