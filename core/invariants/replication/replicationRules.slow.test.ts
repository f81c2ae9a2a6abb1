import { afterEach, expect, test, vi } from "vitest";
import { leaderEpoch, offset } from "../../base/ids.ts";
import { Fetch } from "../../broker/apis/fetch.ts";
import { FlushedPart } from "../../broker/replicas/flushedPart.ts";
import { IsrKeeper } from "../../broker/replicas/isr.ts";
import { Partitions } from "../../broker/replicas/partitions.ts";
import { ProducerStates } from "../../broker/replicas/producerStates.ts";
import { ReplicaFetcher } from "../../broker/replicas/replicaFetcher.ts";
import { ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { ActionBody } from "../../actions/actions.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { AuditedWorld } from "../../../verify/audits/auditedWorld.ts";

const PARTITION = { topic: "orders", partition: 0 } as const;
const PRODUCE = {
  kind: "produce",
  ...PARTITION,
  node: null,
  key: "k",
  value: "v",
  acks: -1,
  idempotent: true,
} as const;

afterEach(() => void vi.restoreAllMocks());

/** Plants a bug in a cluster whose partition n1 leads, takes the actions, and returns the violation's text. */
function violationOf(plant: () => unknown, ...actions: ActionBody[]): string | undefined {
  const run = threeBrokers(1);
  const options = { ...run.options, checkProgress: true, checkSpecifications: true };
  const world = new AuditedWorld({ ...run, options }, { keepRecent: false });
  world.runUntil(4_000_000);
  plant();
  for (const action of actions) world.act(action);
  world.runUntil(7_000_000);
  return world.violation?.text;
}

test("a lagging follower must leave the ISR", () => {
  const plant = () => vi.spyOn(IsrKeeper.prototype, "tick").mockReturnValue();
  const link = { from: 1, to: 2, isCut: true, lossPercent: 0, extraLatencyUs: 0, bothWays: false };
  expect(violationOf(plant, { kind: "setLink", ...link }, PRODUCE)).toMatch(
    /^n1 leads orders-0 in epoch 0 and still waits for n2, which has lagged for too long/,
  );
});

test("a leader must not report a divergence of logs that match", () => {
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its receiver.
  const { handle } = Fetch.prototype;
  const plant = () =>
    vi.spyOn(Fetch.prototype, "handle").mockImplementation(function (this: Fetch, origin, request) {
      const partitions = request.partitions.map((one) => ({
        ...one,
        lastFetchedEpoch: leaderEpoch(7),
      }));
      handle.call(this, origin, { ...request, partitions });
    });
  expect(violationOf(plant)).toMatch(/responded to n\d's fetch of .* instead of no epoch end/);
});

test("a follower must not raise its high watermark above its leader's", () => {
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its receiver.
  const { handleResponse } = ReplicaFetcher.prototype;
  const plant = () =>
    vi.spyOn(ReplicaFetcher.prototype, "handleResponse").mockImplementation(function (
      this: ReplicaFetcher,
      from,
      id,
      response,
    ) {
      const partitions = response.partitions.map((one) => ({ ...one, highWatermark: offset(9) }));
      handleResponse.call(this, from, id, { ...response, partitions });
    });
  expect(violationOf(plant, PRODUCE)).toMatch(
    /^n\d has high watermark 1 for orders-0, but knows only/,
  );
});

test("the WAL must keep a batch that is in no segment file", () => {
  const plant = () =>
    vi.spyOn(FlushedPart.prototype, "neededSequence", "get").mockReturnValue(Infinity);
  expect(violationOf(plant, PRODUCE)).toMatch(/^n1 would release WAL record \d+/);
});

test("a replica must remember the last batches of a producer", () => {
  const plant = () =>
    vi.spyOn(ProducerStates.prototype, "states", "get").mockReturnValue(new Map());
  expect(violationOf(plant, PRODUCE)).toMatch(/^n1 remembers no batch of producer \d+ in orders-0/);
});

test("a leader must accept a producer's next batch", () => {
  const errorCode = ErrorCode.INVALID_PRODUCER_EPOCH;
  const plant = () =>
    vi.spyOn(ProducerStates.prototype, "check").mockReturnValue({ kind: "refused", errorCode });
  expect(violationOf(plant, PRODUCE)).toMatch(
    /returned INVALID_PRODUCER_EPOCH .* but its log calls for offset 0/,
  );
});

test("a leader must apply a new min.insync.replicas", () => {
  const plant = () => vi.spyOn(Partitions.prototype, "configured").mockReturnValue();
  const config = { minInsyncReplicas: 3, uncleanLeaderElection: false };
  const command = { kind: "alterTopic", topic: "orders", ...config } as const;
  expect(violationOf(plant, { kind: "admin", command })).toMatch(
    /requires 2 in-sync replicas, not 3/,
  );
});

test("a log must be ready for a marker and a truncation that no run has", () => {
  const stale = { kind: "refused", errorCode: ErrorCode.INVALID_PRODUCER_EPOCH } as const;
  const rejects = () => vi.spyOn(ProducerStates.prototype, "checkMarker").mockReturnValue(stale);
  expect(violationOf(rejects, PRODUCE)).toMatch(/^n\d would reject a valid marker of producer/);
  vi.restoreAllMocks();
  const keeps = () => vi.spyOn(ReplicaLog.prototype, "truncationOffset").mockReturnValue(offset(1));
  expect(violationOf(keeps, PRODUCE)).toMatch(/^n\d would truncate orders-0 at offset 1 in order/);
});

test("a log must be ready for a batch that no client has sent", () => {
  const accepts = () =>
    vi.spyOn(ProducerStates.prototype, "check").mockReturnValue({ kind: "next" });
  expect(violationOf(accepts, PRODUCE)).toMatch(/^n\d would return offsets \d to \d instead of /);
});
