/** Checks what a snapshot stores, and which entries it leaves in memory. */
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
import { sequenceOf } from "../../checkers/recovery/recoveredState.ts";
import { assertMatches } from "../componentRun.ts";
import { ScratchNode, STATE } from "../consensus/scratchNode.ts";

const TRAILING_BYTES_MAX = 4 * 2 ** 20;

/** A partition's snapshot decodes to what was encoded, in every version. */
export function playPartitionSnapshot(chance: Chance): void {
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
  assertMatches(
    "a snapshot's producer state",
    found.producers?.map(sequenceOf).join(),
    producers?.map(sequenceOf).join(),
  );
  assertMatches("the end of a snapshot's segments", found.segmentsEnd, end);
  assertMatches("the size of a snapshot's batches", found.batches.length, STATE.length);
}

/** Each snapshot leaves as many of its entries in memory as both limits allow. */
export function playTrailingEntries(chance: Chance): void {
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
    assertMatches("the first entry after a snapshot", storage.firstIndex(), due);
  }
}
