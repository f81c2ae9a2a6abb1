/**
 * Scratch runs drive fresh instances of a broker's storage and Ready loop without a cluster. They reach in milliseconds
 * the states that need several groups, a full disk and a crash at the right time.
 */
import { InvariantError } from "../../../base/assert.ts";
import { index, offset, term } from "../../../base/ids.ts";
import type { SequencedBatch } from "../../../broker/replicas/sequencedBatch.ts";
import {
  decodePartitionSnapshot,
  encodePartitionSnapshot,
} from "../../../broker/storage/partitionSnapshot.ts";
import { entrySizeBytes } from "../../../raft/index.ts";
import type { Entry } from "../../../raft/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import type { Breach } from "../checker.ts";
import { sequenceOf } from "../recovery/recoveredState.ts";
import { HEALTHY_BROKER_RUNS, LOGS_BOUNDED, RECOVERY_COMPLETE } from "../rules.ts";
import { playFollower } from "./followerRun.ts";
import { playLeader } from "./leaderRun.ts";
import { expecting, Mismatch } from "./mismatch.ts";
import { ScratchNode, STATE } from "./scratchNode.ts";

const TRAILING_BYTES_MAX = 4 * 2 ** 20;

/** Each run, and how often it is played. */
const RUNS = [
  [playFollower, 2],
  [playLeader, 2],
  [playPartitionSnapshot, 8],
  [playTrailingEntries, 1],
] as const;

/** Returns the first violation. */
export function playScratchRuns(chance: Chance): Breach | null {
  try {
    for (const [play, count] of RUNS) for (let left = count; left > 0; left--) play(chance);
    return null;
  } catch (error) {
    if (!(error instanceof Mismatch || error instanceof InvariantError)) throw error;
    const rule = error instanceof Mismatch ? error.rule : HEALTHY_BROKER_RUNS;
    return {
      rule,
      text: `A scratch run of the storage and the Ready loop failed: ${error.message}.`,
    };
  }
}

/** A partition's snapshot decodes to what was encoded, in every version. */
function playPartitionSnapshot(chance: Chance): void {
  const expect = expecting(RECOVERY_COMPLETE);
  const draw = (): number => chance.below(2 ** 15);
  const batches = Array.from({ length: chance.below(3) }, (): SequencedBatch => {
    const [baseOffset, recordCount] = [offset(draw()), 1 + draw()];
    const marker = { isCommit: chance.below(2) === 0, coordinatorEpoch: draw() };
    const part = pick(chance, [{}, {}, { transaction: "data" }, { transaction: marker }] as const);
    const producer = { producerId: draw(), producerEpoch: draw(), baseSequence: draw(), ...part };
    return {
      ...producer,
      baseOffset,
      recordCount,
      lastOffset: offset(baseOffset + recordCount - 1),
    };
  });
  const producers = chance.below(4) === 0 ? null : batches;
  const end = offset(pick(chance, [0, draw()]));
  const found = decodePartitionSnapshot(encodePartitionSnapshot(end, producers, [STATE]));
  expect(
    "a snapshot's producer state",
    found.producers?.map(sequenceOf).join(),
    producers?.map(sequenceOf).join(),
  );
  expect("the end of a snapshot's segments", found.segmentsEnd, end);
  expect("the size of a snapshot's batches", found.batches.length, STATE.length);
}

/** Each snapshot leaves as many of its entries in memory as both limits allow. */
function playTrailingEntries(chance: Chance): void {
  const storage = new ScratchNode(new Map()).store.storageOf(0);
  const { confState } = storage.initialState();
  const empty: Entry = {
    term: term(1),
    index: index(0),
    type: "EntryNormal",
    data: STATE.subarray(0, 0),
  };
  const fitting = pick(chance, [2, 4]);
  const data = new Uint8Array(TRAILING_BYTES_MAX / fitting - entrySizeBytes(empty));
  for (let last = 1; last <= 4 * fitting; last++) {
    storage.stored([{ ...empty, index: index(last), data }], null);
    if (chance.below(2) === 0) continue;
    const count = chance.below(3 * fitting);
    const due = Math.max(storage.firstIndex(), last + 1 - Math.min(count, fitting));
    storage.keepSnapshot({ metadata: { ...empty, index: index(last), confState }, data }, count);
    expecting(LOGS_BOUNDED)("the first entry after a snapshot", storage.firstIndex(), due);
  }
}
