import { afterEach, expect, test, vi } from "vitest";
import { explorerOf } from "../../verify/explore/profiles/profiles.ts";
import { ShardLog } from "../broker/coordinator/shardLog.ts";
import { GroupRecords } from "../broker/groups/consumer/groupRecords.ts";
import { GroupMembers } from "../broker/groups/groupMembers.ts";
import { decodeTransaction, encodeTransaction } from "../broker/transactions/transactionRecord.ts";
import { INVARIANT_IDS } from "../machines/options/invariantIds.ts";
import { COORDINATORS_MATCH_LOGS } from "./rules.ts";

const RUNS_MAX = 200;

afterEach(() => vi.restoreAllMocks());

function expectFinding(text: RegExp): void {
  const skippedInvariants = INVARIANT_IDS.filter((id) => id !== COORDINATORS_MATCH_LOGS.id);
  const options = { nodeCount: 1, skippedInvariants };
  const explorer = explorerOf({ profile: "coordinators", seed: 1, options });
  let finding = explorer.next();
  while (finding === null && explorer.runs < RUNS_MAX) finding = explorer.next();
  expect(finding?.verdict.rule).toBe(COORDINATORS_MATCH_LOGS.name);
  expect(finding?.verdict.text).toMatch(text);
}

test("finds a consumer group that does not store its members' assignments", () => {
  const put = Reflect.get(GroupRecords.prototype, "put");
  vi.spyOn(GroupRecords.prototype, "put").mockImplementation(function (
    this: GroupRecords,
    ...record
  ) {
    if (record[0] !== "current") put.apply(this, record);
  });
  expectFinding(
    /^n1 has \d+ for members\..*\.epoch of group "billing", but would load 0 from __consumer_offsets-\d\.$/,
  );
});

test("finds a classic group that loses its members when it is loaded", () => {
  vi.spyOn(GroupMembers.prototype, "load").mockImplementation(() => {});
  expectFinding(/for leader of group "billing", but would load null/);
});

test("finds a transaction record that lacks a field", () => {
  const write = Reflect.get(ShardLog.prototype, "write");
  vi.spyOn(ShardLog.prototype, "write").mockImplementation(function (
    this: ShardLog,
    records,
    ...rest
  ) {
    const damaged = records.map((record) => {
      const known = decodeTransaction(record);
      if (known === null || typeof known === "string") return record;
      return encodeTransaction({ ...known, timeoutMs: 1 });
    });
    return write.call(this, damaged, ...rest);
  });
  expectFinding(
    /for latest\.timeoutMs of transactional id "[xy]", but would load 1 from __transaction_state-0/,
  );
});
