/** The means to send a coordinator many requests of any version, and to disturb it while it writes. */
import type { PartitionKey } from "../../metadata/index.ts";
import { ALL_API_VERSIONS } from "../../wire/index.ts";
import type { ClientRequest } from "../../wire/index.ts";
import type { Weights } from "../../base/chance.ts";
import { diskFault, electPreferredLeaders, isolate, plain, reboot } from "../faults/moves.ts";
import type { Process } from "../../machines/node/process.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { Director, Move, Profile } from "../director.ts";
import { atLeaderOf, leadersOf } from "./coordinatorMoves.ts";
import { endFaults } from "./isr.ts";
import { electLeader } from "./raft.ts";

/** A write times out after this long, and a slow disk usually takes longer. */
const WRITE_TIMEOUT_US = 200_000;

const SENDER_FIELD = /^(producer(Id|Epoch)|member(Id|Epoch)|generationId|(groupI|i)nstanceId)$/;

export const STANDALONE: Partial<RunOptions> = { nodeCount: 1, standalone: true };

/** Rows to append to `COORDINATOR_OPTIONS`. Most runs have one broker without Raft, which costs the least. */
export const RAW_OPTIONS: Profile["options"] = [
  [{}, {}, {}, STANDALONE, STANDALONE, STANDALONE, STANDALONE],
  [{ offsetsCommitTimeoutUs: WRITE_TIMEOUT_US }, { offsetsCommitTimeoutUs: WRITE_TIMEOUT_US }, {}],
  [{ slowDiskFactor: 20 }, { slowDiskFactor: 200 }],
  [{ advertisedAddresses: ["n1:9092", "n2:9092", "n3:9092", "n4:9092"] }],
];

/** Waits until the cluster has a controller. */
export function boot(director: Director): void {
  if (director.world.processes[0]?.isStandalone) director.calm();
  else electLeader(director);
}

/**
 * Sends a request to the partition's leader, or sometimes to any broker, on its own connection so that a pending
 * request delays no other. The version is drawn from a range, half of the time its last one, and the encoder drops
 * the fields that it lacks.
 */
export function send(
  director: Director,
  to: PartitionKey,
  request: ClientRequest,
  [from, upTo]: readonly [from?: number, upTo?: number] = [],
): void {
  const { minVersion, maxVersion } = ALL_API_VERSIONS.find(({ api }) => api === request.api)!;
  const last = upTo ?? maxVersion;
  const apiVersion = director.oneIn(2) ? last : director.chance.between(from ?? minVersion, last);
  const leader = director.oneIn(24) ? undefined : director.pick(leadersOf(director.world, to));
  const { node } = leader ?? director.anyNode();
  const probe = director.oneIn(3) ? nearMiss(director, request) : undefined;
  for (const one of probe ? [probe, request] : [request])
    director.send(director.player.steps.length + 1, node, one, { apiVersion, correlationId: 1 });
}

/** The same request with one wrong id or epoch. Its rejection costs little, and leaves the state for the real one. */
function nearMiss(director: Director, request: ClientRequest): ClientRequest | undefined {
  const fields = Object.entries(request).filter(([name]) => SENDER_FIELD.test(name));
  const [name, value] = director.pick<[string, unknown]>(fields) ?? [];
  if (name === undefined) return undefined;
  const wrong =
    typeof value === "number"
      ? value + (value > 0 ? director.pick([-1, 1]) : 1)
      : director.pick(name === "memberId" ? ["", "stranger"] : [null, "a", "b"]);
  return { ...request, [name]: wrong };
}

/** Returns `valid`, and now and then one of the others. */
export function usually<const Value>(
  director: Director,
  valid: Value,
  ...others: readonly [Value, ...Value[]]
): Value {
  return director.oneIn(director.mistakeOdds) ? director.pick(others) : valid;
}

/** Returns an optional field's value one time in three. */
export function sometimes<Value>(director: Director, value: Value): Value | null {
  return director.oneIn(3) ? value : null;
}

/** Sends some of the profile's requests. Most see the result of the one before, and some race with its write. */
export function burst(director: Director, count: number): void {
  for (let left = count; left > 0; left--) {
    director.request();
    if (director.oneIn(3)) director.sleep(director.world.options.clientLatencyMaxUs);
    else director.calm();
  }
}

/** A profile's `round`: requests, a fault that the next requests run into, and its end. */
export function rawRound(director: Director): void {
  const { chance } = director;
  endFaults(director, 1);
  burst(director, chance.between(4, 20));
  if (director.oneIn(4)) return;
  director.fault();
  burst(director, chance.between(0, 8));
  if (director.oneIn(2)) director.fault();
  endFaults(director, 1);
  // The next fault could end a stall before its deadline, and waiting is cheap on a single broker.
  if (director.world.processes.length === 1 && director.oneIn(2))
    director.player.wait({ kind: "settled" });
  director.calm("heartbeat");
}

/** Keeps the partition's writes from being committed, with a slow disk or a follower that does not fetch. */
const stallWrites =
  (key: PartitionKey): Move =>
  (director, at) => {
    const { isr = [] } = at.broker?.metadata.partitions.get(key) ?? {};
    const followers = director.world.processes.filter(
      ({ node, broker }) =>
        node !== at.node && isr.includes(node) && broker?.raft?.role !== "leader",
    );
    const follower = director.pick(followers);
    if (follower === undefined) diskFault("slow")(director, at);
    else plain("pause")(director, follower);
  };

/** Ends the leader's epoch without a crash, so that it must fail the requests that it holds. */
const moveLeader =
  (key: PartitionKey): Move =>
  (director, at) => {
    const known = at.broker?.metadata.partitions.get(key);
    if (known === undefined || known.replicas.length < 2) return;
    const { topic, partition } = known;
    const rank = (node: number): number =>
      node === at.node ? 2 : Number(director.world.processes[node - 1]?.isPaused);
    const replicas = known.replicas.toSorted((a, b) => rank(a) - rank(b));
    director.act({ kind: "admin", command: { kind: "reassign", topic, partition, replicas } });
    director.calm();
    electPreferredLeaders(director, at);
    director.calm();
  };

/** Whether a broker leads a partition whose last records are not committed. */
export const isWriting = ({ broker }: Process): boolean =>
  [...(broker?.led.values() ?? [])].some(({ log }) => log.highWatermark < log.logEndOffset);

/** Takes a fault while some requests wait for their writes. */
const amidWrites =
  (key: PartitionKey, fault: Move): Move =>
  (director, at) => {
    stallWrites(key)(director, at);
    // Requests that write nothing do not count, up to a limit.
    for (let left = director.chance.between(2, 6); left > (isWriting(at) ? 0 : -12); left--) {
      director.request();
      director.sleep(director.world.options.clientLatencyMaxUs);
    }
    fault(director, at);
  };

/** Moves the partition to another broker while its coordinator has writes in progress. */
export const failOver = (key: PartitionKey): Move =>
  atLeaderOf(key)(amidWrites(key, moveLeader(key)));

/** A controlled shutdown ends the epoch even on a single broker, while requests keep arriving. */
export const shutDown = (key: PartitionKey): Move =>
  atLeaderOf(key)((director, at) => {
    if (!director.act({ kind: "handOver", node: at.node })) return;
    const leads = (): boolean => at.broker?.led.has(key) === true;
    for (let left = 12; left > 0 && leads(); left--) {
      for (let count = 0; count < 3; count++) director.request();
      director.sleep(director.world.options.clientLatencyMaxUs);
    }
    director.calm("heartbeat");
    reboot(director, at);
  });

const outlastWrites: Move = (director) =>
  director.sleep(WRITE_TIMEOUT_US + director.chance.below(2 * WRITE_TIMEOUT_US));

/** The faults for the coordinator of this partition. Their weights add up to 20. */
export function coordinatorFaults(key: PartitionKey): Weights<Move> {
  const faults: Weights<Move> = [
    [reboot, 4],
    [plain("kill"), 1],
    [isolate, 1],
    [diskFault("full"), 3],
    [stallWrites(key), 2],
    [moveLeader(key), 1],
    [failOver(key), 4],
    [amidWrites(key, outlastWrites), 3],
    [amidWrites(key, reboot), 1],
  ];
  return faults.map(([move, weight]) => [atLeaderOf(key)(move), weight]);
}
