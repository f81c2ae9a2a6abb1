import { afterEach, expect, test, vi } from "vitest";
import { explorerOf } from "../../../../verify/explore/profiles/profiles.ts";
import * as offsets from "../../../broker/groups/offsetsRecord.ts";
import { OffsetStore } from "../../../broker/groups/offsetStore.ts";
import * as transitions from "../../../broker/transactions/transitions.ts";
import type { ProfileName } from "../../explore/search.ts";
import { INVARIANT_IDS } from "../../checkers/invariantIds.ts";
import { COORDINATORS_MATCH_LOGS } from "../../checkers/rules.ts";

const RUNS_MAX = 20;

afterEach(() => void vi.restoreAllMocks());

function firstFailure(profile: ProfileName): string | undefined {
  const skippedInvariants = INVARIANT_IDS.filter((id) => id !== COORDINATORS_MATCH_LOGS.id);
  const options = { nodeCount: 1, standalone: true, skippedInvariants };
  const explorer = explorerOf({ profile, seed: 1, options });
  let finding = explorer.next();
  while (finding === null && explorer.runs < RUNS_MAX) finding = explorer.next();
  return finding?.verdict.text;
}

test("finds a coordinator that takes a damaged value for a deletion", () => {
  const decode = offsets.decodeOffsetsRecord;
  vi.spyOn(offsets, "decodeOffsetsRecord").mockImplementation(
    (key, value) => decode(key, value) ?? decode(key, null),
  );
  expect(firstFailure("coordinators")).toBe("n1 would load a record whose value is cut short.");
});

test("finds a coordinator that cannot load the offsets of an earlier release", () => {
  const decode = offsets.decodeOffsetsRecord;
  vi.spyOn(offsets, "decodeOffsetsRecord").mockImplementation((key, value) =>
    key?.[1] === 1 && value?.[1] === 3 ? null : decode(key, value),
  );
  expect(firstFailure("coordinators")).toMatch(/^n1 would load nothing instead of .* version 3\.$/);
});

test("finds a group that counts as empty although a transaction has an offset for it", () => {
  vi.spyOn(OffsetStore.prototype, "isEmpty", "get").mockImplementation(function (
    this: OffsetStore,
  ) {
    return this.committed.size === 0;
  });
  expect(firstFailure("coordinators")).toMatch(/^n1 would misjudge whether a group has offsets/);
});

test("finds a coordinator that keeps a producer ID whose epochs are exhausted", () => {
  const { complete } = transitions;
  vi.spyOn(transitions, "complete").mockImplementation((known, environment) =>
    complete({ ...known, nextProducerId: -1 }, environment),
  );
  expect(firstFailure("transactions")).toMatch(/in epoch 32767.* after its last marker\.$/);
});
