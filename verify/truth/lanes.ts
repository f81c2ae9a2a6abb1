/** Checks the lanes of the Writes scene: at sampled times, it sends writes in a disposable world. */
import { encodeBase64 } from "../../core/base/base64.ts";
import { splitChance } from "../../core/base/chance.ts";
import { produceRequest } from "../../core/clients/networkClient.ts";
import { remediesOf } from "../../core/explore/faults/remedies.ts";
import type { PartitionMetadata } from "../../core/metadata/index.ts";
import { World } from "../../core/sim/index.ts";
import type { Run } from "../../core/sim/index.ts";
import { mostUpToDateBroker } from "../../core/machines/node/mostUpToDateBroker.ts";
import { Outages } from "../../core/view/cluster/outages.ts";
import type { PeriodView, RejectionReason } from "../../core/view/index.ts";
import { decodeResponse, encodeRequest, ErrorCode } from "../../core/wire/index.ts";

type Periods = Readonly<Record<string, readonly PeriodView[]>>;

export interface CheckedLane {
  readonly text: string;
  readonly state: PeriodView["state"];
  /** Null if the write agreed with the lane. */
  readonly problem: string | null;
}

interface Response {
  readonly node: number;
  readonly errorCode: ErrorCode;
  readonly atUs: number;
}

const SAMPLE_COUNT = 3;
const API_VERSION = 9;
/** Without a slow or lossy part, a writable partition acknowledges within this time. */
const PROMPT_US = 1_000_000;
const GRADUAL_US = 2_000_000;
/** Covers the way of a request to its broker, and the time until the lanes are examined. */
const SLACK_US = 60_000;

const REJECTIONS: Readonly<Partial<Record<ErrorCode, RejectionReason>>> = {
  [ErrorCode.NOT_ENOUGH_REPLICAS]: "belowMinIsr",
  [ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND]: "belowMinIsr",
  [ErrorCode.KAFKA_STORAGE_ERROR]: "diskFull",
};

const kindOf = (period: PeriodView): string => ("reason" in period ? period.reason : period.state);

/** Each sample is in a random period, so that short ones are checked as often as long ones. */
export function* checkLanes(run: Run, endUs: number, periods: Periods): Generator<CheckedLane> {
  const chance = splitChance(run.seed, "episodes", 2, 0);
  const spans = Object.values(periods).flatMap((all) =>
    all.map(({ fromUs }, at) => [fromUs, all[at + 1]?.fromUs ?? endUs + 1] as const),
  );
  for (let left = spans.length > 0 ? SAMPLE_COUNT : 0; left > 0; left--) {
    const [fromUs, toUs] = spans[chance.below(spans.length)]!;
    yield* checkLanesAt(run, chance.between(fromUs, toUs - 1), periods);
  }
}

/** Writes to every replica of every partition, each over its own connection. The run needs `advertisedAddresses`. */
export function* checkLanesAt(run: Run, atUs: number, periods: Periods): Generator<CheckedLane> {
  const own = new Outages();
  const sockets: { readonly node: number; readonly responses: Response[] }[] = [];
  const world: World = new World(run, {
    onEvent: own.onEvent,
    onStep: own.onStep,
    checkers: false,
    keepRecent: false,
    onSocketAnswer: (answer) => {
      const decoded =
        answer.kind === "frame" && decodeResponse(answer.frame, "produce", API_VERSION);
      if (!decoded || !decoded.ok) return;
      const { node, responses } = sockets[answer.socket - 1]!;
      const { errorCode } = decoded.response.partitions[0]!;
      responses.push({ node, errorCode, atUs: world.nowUs });
    },
  });
  world.runUntil(atUs);
  const isGradual = hasGradualFault(world);
  const partitions = mostUpToDateBroker(world.processes)?.metadata.partitions;
  const probes = Object.entries(periods).flatMap(([name, all]) => {
    const claim = all.findLast(({ fromUs }) => fromUs <= atUs);
    const partition = partitions?.get(name);
    return claim && partition && claim.state !== "mixed"
      ? { name, claim, partition, responses: [] as Response[] }
      : [];
  });
  // Any action drops the run's later ones.
  world.act({ kind: "clearFaults" });
  for (const { partition, responses } of probes) {
    for (const node of partition.replicas) {
      const socket = sockets.push({ node, responses });
      if (world.act({ kind: "connect", socket, node, clientId: "oracle" }).ok)
        world.act({ kind: "send", socket, frame: frameFor(partition, run) });
    }
  }
  const limitUs = atUs + (isGradual ? GRADUAL_US : PROMPT_US);
  world.runUntil(limitUs + SLACK_US);
  for (const { name, claim, partition, responses } of probes) {
    const later = (own.periods[name] ?? []).filter(({ fromUs }) => fromUs >= atUs);
    const until = (toUs: number): string[] =>
      [claim, ...later.filter(({ fromUs }) => fromUs <= toUs + SLACK_US)].map(kindOf);
    const inTime = responses.filter((one) => one.atUs <= limitUs);
    const problem = problemOf({ atUs, limitUs, claim, partition, isGradual }, inTime, until);
    yield { text: `${name} is ${kindOf(claim)} at ${atUs} µs`, state: claim.state, problem };
  }
}

interface Probe {
  readonly atUs: number;
  /** The end of the time in which responses count. */
  readonly limitUs: number;
  readonly claim: PeriodView;
  readonly partition: PartitionMetadata;
  readonly isGradual: boolean;
}

/** A write takes time, so `until` lists what its lane has shown from the send until a given time. */
function problemOf(
  { atUs, limitUs, claim, partition, isGradual }: Probe,
  responses: readonly Response[],
  until: (toUs: number) => readonly string[],
): string | null {
  const ack = responses.find(({ errorCode }) => errorCode === ErrorCode.NONE);
  if (ack && !until(ack.atUs).includes("writable")) return "the write was acknowledged";
  // A deposed leader's rejection says nothing about the partition.
  const rejection = responses.find(
    ({ node, errorCode }) =>
      errorCode in REJECTIONS && (partition.group > 0 || node === partition.leader),
  );
  const reason = rejection && REJECTIONS[rejection.errorCode]!;
  if (!ack && rejection && !until(rejection.atUs).includes(reason!))
    return `the write was rejected (${reason})`;
  const isSteady = until(atUs).length === 1;
  if (
    claim.state === "rejected" &&
    claim.reason !== "noLeader" &&
    isSteady &&
    reason !== claim.reason
  )
    return "the write was not rejected for that reason";
  // Only a gradual fault may go unnoticed until a record has waited.
  const isUnnoticed = until(limitUs).every(
    (kind) => kind === "writable" || (kind === "slow" && !isGradual),
  );
  return claim.state === "writable" && isUnnoticed && !ack
    ? "the write was not acknowledged"
    : null;
}

/** Whether a fault delays or loses some messages or writes, so that the outcome of one write is a matter of chance. */
function hasGradualFault(world: World): boolean {
  return (
    world.links.some(({ lossPercent, extraLatencyUs }) => lossPercent + extraLatencyUs > 0) ||
    world.processes.some(({ node }) => world.disk(node).faults.slow) ||
    [...remediesOf(world)].some(({ action }) =>
      ["setNetwork", "releaseMessage"].includes(action.kind),
    )
  );
}

function frameFor({ topic, partition }: PartitionMetadata, { options }: Run): string {
  const batch = { partition, records: [{ key: null, value: "probe" }], timestampMs: 0 };
  const request = produceRequest({ topic, acks: -1 }, [batch], options);
  const header = { apiVersion: API_VERSION, correlationId: 1, clientId: "oracle" };
  return encodeBase64(encodeRequest(request, header));
}
