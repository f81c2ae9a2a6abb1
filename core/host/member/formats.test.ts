import { expect, test } from "vitest";
import { index, nodeId, term } from "../../base/ids.ts";
import { ReplicatedState } from "../../member/replicatedState.ts";
import { confStateOf } from "../../raft/index.ts";
import { V8_CODEC } from "./codec.ts";

const ENTRY = "Q0hSMQAAAAABAAAAAAAAAAkAAAAAAAAAAgAAAAAAAAABAAAAAAAAAAH/D28iAm9wIgZ1bmxvY2t7AQ==";
const SNAPSHOT =
  "Q0hTMf8PbyIGcm9zdGVybyIFc2VhdHNBAW8iAmlkSQIiB2FkZHJlc3MiDjEyNy4wLjAuMTo3MDAxIgRyb2xlIgV2b3RlciIJaXNMZWF2aW5nRiIFc2luY2VJAHsFJAABIgZuZXh0SWRJBHsCIghzZXNzaW9uc0EBbyICaWRJAiIFc3RhcnRJEiIEbGFzdEkCIgdyZXN1bHRzQQFBAkkCVCQAAiQAAXsEJAABIgVzdGF0ZTsiBGRvb3IiA0FubjoCewM=";

test("the entries and snapshots of release 0.7.0 stay readable", () => {
  const seen: unknown[] = [];
  const machine = {
    apply: seen.push.bind(seen),
    snapshot: () => seen,
    restore: seen.push.bind(seen),
  };
  const state = new ReplicatedState({ founders: [], machine, codec: V8_CODEC });
  const metadata = { index: index(5), term: term(1), confState: confStateOf([]) };
  state.restore({ metadata, data: Buffer.from(SNAPSHOT, "base64") });
  const entry = { type: "EntryNormal", term: term(1), data: Buffer.from(ENTRY, "base64") } as const;
  for (const at of [6, 7]) state.apply({ ...entry, index: index(at) }, () => {});
  expect(seen).toEqual([new Map([["door", "Ann"]]), { op: "unlock" }, 6]);
  expect(state.roster.seats).toMatchObject([{ id: 1, address: "127.0.0.1:7001", role: "voter" }]);
  expect(state.sessions.resultsOf({ id: nodeId(1), start: 9 })).toEqual([
    [1, true],
    [2, 3],
  ]);
});
