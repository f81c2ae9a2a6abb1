/** Crashes a storage on the simulated disk during each of its disk operations. */
import { deepStrictEqual } from "node:assert";
import { setImmediate } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { index, nodeId, term } from "../../base/ids.ts";
import { scaled } from "../../base/testScale.contract.ts";
import { confStateOf, NO_LIMIT_BYTES, RawNode } from "../../raft/index.ts";
import type { Entry, HardState, Ready, Snapshot } from "../../raft/index.ts";
import { Disk } from "../../machines/disk/disk.ts";
import type { DiskFault } from "../../machines/disk/diskFaults.ts";
import { SharedBytes } from "../../machines/disk/sharedBytes.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { DiskStorage } from "./diskStorage.ts";
import type { Writer } from "./diskStorage.ts";
import type { FileStorage } from "./fileStorage.ts";
import { decodeRejections } from "./storedMembership.ts";

const ID = nodeId(1);
const VOTERS = [1, 2, 3].map(nodeId);
const OPTIONS = { id: ID, initialVoters: VOTERS, segmentBytesMax: 1_000, trailingEntries: 0 };

class Crash extends Error {}

/** A simulated disk whose operations complete immediately, until the chosen one is interrupted. */
class Machine {
  readonly disk: Disk;
  readonly mark = { sequence: 0 };
  operations = 0;
  crashAt = Infinity;
  /** Delays a writer's next operation. */
  delay: (writer: Writer) => Promise<void> | void = () => {};

  constructor(seed: number, faults: readonly DiskFault[] = []) {
    this.disk = new Disk(ID, seed, DEFAULT_RUN_OPTIONS, () => {}, false, new SharedBytes());
    for (const fault of faults) this.disk.setFault(fault, true);
  }

  /** Stalls a writer until the returned function is called. */
  stall(stalled: Writer): () => void {
    let resume = (): void => {};
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    this.delay = (writer) => (writer === stalled ? resumed : undefined);
    return resume;
  }

  async open(): Promise<FileStorage> {
    const { disk, mark } = this;
    const storage = DiskStorage.read(
      {
        name: "the test disk",
        image: disk.image(),
        // The mark is stored immediately, so a crash exposes one that runs ahead of the log.
        syncedSequence: mark.sequence,
        synced: (sequence) => void (mark.sequence = sequence),
        warn: () => {},
        execute: async (operation, writer) => {
          await this.delay(writer);
          disk.submit(operation, 0);
          if (++this.operations === this.crashAt) throw new Crash();
          return disk.complete(disk.current!, 0)!.completion;
        },
        // No test here changes the membership, so the only file is a new disk's empty list of rejections.
        replaceFile: (_, bytes) => expect(decodeRejections(bytes)?.size).toBe(0),
        close: async () => {},
      },
      OPTIONS,
    );
    await storage.begin();
    return storage;
  }
}

/** A Ready to save, or a snapshot of the node's own state. */
type Step = Partial<Ready> | { readonly local: Snapshot };

const hardState = (inTerm: number, vote: number, commit: number): HardState => ({
  term: term(inTerm),
  vote: nodeId(vote),
  commit: index(commit),
});

const entries = (inTerm: number, first: number, last: number): Entry[] =>
  Array.from({ length: last - first + 1 }, (_, at) => ({
    term: term(inTerm),
    index: index(first + at),
    type: "EntryNormal",
    data: new Uint8Array(300).fill(first + at),
  }));

const snapshot = (inTerm: number, at: number, voters: readonly number[]): Snapshot => ({
  metadata: { index: index(at), term: term(inTerm), confState: confStateOf(voters.map(nodeId)) },
  data: new Uint8Array(700).fill(at),
});

/** A follower's life: votes, an overwritten suffix, snapshots of its own, and two from a leader. */
const STEPS: readonly Step[] = [
  { hardState: hardState(1, 2, 0) },
  { entries: entries(1, 1, 6) },
  { hardState: hardState(1, 2, 4), mustSync: false },
  { hardState: hardState(2, 3, 4) },
  { entries: entries(2, 5, 9), hardState: hardState(2, 3, 9) },
  { entries: entries(2, 10, 16) },
  // No hard state follows the vote for several segments, so only a carried copy preserves it.
  { local: snapshot(2, 9, [1, 2, 3]) },
  { entries: entries(2, 17, 22) },
  { hardState: hardState(2, 3, 18), mustSync: false },
  { entries: entries(2, 23, 30) },
  { local: snapshot(2, 18, [1, 2, 3, 4]) },
  {
    snapshot: snapshot(4, 25, [1, 2, 4]),
    entries: entries(5, 26, 27),
    hardState: hardState(5, 0, 25),
  },
  { hardState: hardState(6, 4, 25) },
  { snapshot: snapshot(6, 40, [1, 4, 5]), hardState: hardState(6, 4, 40) },
  { entries: entries(6, 41, 41), hardState: hardState(6, 4, 41) },
  { entries: entries(6, 42, 50) },
  { local: snapshot(6, 41, [1, 4, 5]) },
];

const EMPTY_READY = { snapshot: null, entries: [], hardState: null, mustSync: true };

function perform(storage: FileStorage, step: Step): Promise<void> {
  if (!("local" in step)) return storage.save({ ...EMPTY_READY, ...step } as Ready);
  const { metadata, data } = step.local;
  return storage.saveSnapshot(metadata.index, data, metadata.confState);
}

/** What a node must not forget. The commit index may be lost. */
interface State {
  readonly term: number;
  readonly vote: number;
  readonly snapshot: Snapshot;
  readonly entries: readonly Entry[];
}

const INITIAL: State = {
  term: 0,
  vote: 0,
  snapshot: { ...snapshot(0, 0, VOTERS), data: new Uint8Array() },
  entries: [],
};

/** The states that a step passes through, ending with its result. */
function statesDuring(before: State, step: Step): State[] {
  const states = [before];
  const change = (changes: Partial<State>): unknown =>
    states.push({ ...states.at(-1)!, ...changes });
  if ("local" in step) {
    const kept = before.entries.filter((entry) => entry.index > step.local.metadata.index);
    change({ snapshot: step.local, entries: kept });
    return states;
  }
  if (step.snapshot) {
    const { term: newTerm } = step.snapshot.metadata;
    const voting = newTerm > before.term ? { term: newTerm, vote: 0 } : {};
    change({ snapshot: step.snapshot, entries: [], ...voting });
  }
  for (const entry of step.entries ?? []) {
    change({
      entries: [...states.at(-1)!.entries.filter((old) => old.index < entry.index), entry],
    });
  }
  if (step.hardState) change({ term: step.hardState.term, vote: step.hardState.vote });
  return states;
}

const FINAL = STEPS.reduce((state, step) => statesDuring(state, step).at(-1)!, INITIAL);

function stateOf(storage: FileStorage): State {
  const limits = { maxSizePerMsgBytes: 1, maxInflightMessages: 1 };
  const timing = { electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
  const node = new RawNode({ id: ID, storage, ...limits, ...timing });
  expect(node.status().confState.voters).toEqual(storage.snapshot().metadata.confState.voters);
  const stored = storage.entries(node.firstIndex, index(node.lastIndex + 1), NO_LIMIT_BYTES);
  return {
    term: node.term,
    vote: node.vote,
    snapshot: storage.snapshot(),
    entries: typeof stored === "string" ? [] : stored,
  };
}

/**
 * Performs the steps, and restarts after each crash. A restart must find everything that was saved, plus at
 * most a prefix of the interrupted step.
 */
async function survive(machine: Machine, crash: () => void): Promise<FileStorage> {
  let allowed = [INITIAL];
  let saved = INITIAL;
  let done = 0;
  for (;;) {
    try {
      const storage = await machine.open();
      const found = stateOf(storage);
      if (!allowed.some((state) => isDeepStrictEqual(state, found))) {
        expect(found, `after operation ${machine.operations}, in step ${done}`).toEqual(saved);
      }
      for (; done < STEPS.length; done++) {
        const step = STEPS[done]!;
        allowed = statesDuring(saved, step);
        await catchUp(storage, step);
        saved = allowed.at(-1)!;
        allowed = [saved];
      }
      return storage;
    } catch (error) {
      if (!(error instanceof Crash)) throw error;
      crash();
    }
  }
}

/** Performs a step as a restarted node would: it relearns its commit index, and keeps the entries that match. */
async function catchUp(storage: FileStorage, step: Step): Promise<void> {
  const stored = storage.initialState().hardState ?? hardState(0, 0, 0);
  if ("local" in step) {
    const commit = index(Math.max(stored.commit, step.local.metadata.index));
    await perform(storage, { hardState: { ...stored, commit }, mustSync: false });
    return await perform(storage, step);
  }
  const isNew = (step.snapshot?.metadata.index ?? 0) > storage.snapshot().metadata.index;
  await perform(storage, {
    ...step,
    snapshot: isNew ? step.snapshot! : null,
    entries: step.entries?.filter((entry) => storage.term(entry.index) !== entry.term) ?? [],
  });
}

test("term, vote and membership survive the release of the segments that they were written to", async () => {
  const machine = new Machine(1, ["lostCache", "lostNames"]);
  const storage = await machine.open();
  await perform(storage, { entries: entries(3, 1, 1), hardState: hardState(3, 2, 1) });
  await perform(storage, { entries: entries(3, 2, 20) });
  await perform(storage, { local: snapshot(3, 1, [1, 2, 5]) });
  expect([...machine.disk.image().keys()]).toContain("wal-00000000000000000001.log");
  await perform(storage, { snapshot: snapshot(3, 30, [1, 2, 6]) });
  const files = [...machine.disk.image().keys()];
  expect(files.filter((file) => file.startsWith("snapshot"))).toHaveLength(1);
  expect(files.filter((file) => file.startsWith("wal"))).toHaveLength(2);
  expect(files).not.toContain("wal-00000000000000000001.log");

  machine.disk.losePower(0, false);
  const expected = { term: 3, vote: 2, snapshot: snapshot(3, 30, [1, 2, 6]), entries: [] };
  expect(stateOf(await machine.open())).toEqual(expected);
});

test.each<[string, readonly DiskFault[] | null]>([
  ["a killed process", null],
  ["a power failure that keeps a prefix of the unsynced bytes", []],
  ["a power failure that loses all unsynced bytes and names", ["lostCache", "lostNames"]],
  ["a power failure that tears sectors", ["tornSectors", "lostNames"]],
])("nothing saved is lost after %s during any disk operation", async (_, faults) => {
  const uninterrupted = new Machine(0);
  await survive(uninterrupted, () => {});
  expect(uninterrupted.operations).toBeGreaterThan(80);
  for (let round = 0; round < scaled(4); round++) {
    for (let crashAt = 1; crashAt <= uninterrupted.operations; crashAt++) {
      const machine = new Machine(1_000 * round + crashAt, faults ?? []);
      const crash = (): unknown =>
        faults === null ? machine.disk.loseProcess(0) : machine.disk.losePower(0, false);
      machine.crashAt = crashAt;
      await survive(machine, () => {
        crash();
        // A second crash interrupts the recovery, or the writes that follow it.
        if (machine.operations === crashAt) machine.crashAt += 1 + ((round + crashAt) % 10);
      });
      machine.crashAt = Infinity;
      crash();
      // Many times faster than `toEqual` for byte arrays.
      deepStrictEqual(stateOf(await machine.open()), FINAL);
    }
  }
});

test.each<[string, (disk: Disk) => void]>([
  ["no space left on the device", (disk) => disk.setFault("full", true)],
  ["fsync failed: input/output error", (disk) => disk.failNextSync()],
])("after the error %j, all writes reject until the storage is reopened", async (error, inject) => {
  const machine = new Machine(1);
  const storage = await machine.open();
  await perform(storage, { hardState: hardState(1, 2, 0) });
  inject(machine.disk);
  await expect(perform(storage, { entries: entries(1, 1, 1) })).rejects.toThrow(error);
  machine.disk.setFault("full", false);
  await expect(perform(storage, { hardState: hardState(2, 3, 0) })).rejects.toThrow(error);
  expect(storage.lastIndex()).toBe(0);
  await storage.close();

  machine.disk.loseProcess(0);
  const reopened = await machine.open();
  expect(stateOf(reopened)).toMatchObject({ term: 1, vote: 2 });
  await perform(reopened, { entries: entries(1, 1, 2) });
  expect(stateOf(await machine.open()).entries).toEqual(entries(1, 1, 2));
});

test("overlapping calls run in order, and close waits for them", async () => {
  const machine = new Machine(1, ["lostCache"]);
  const storage = await machine.open();
  const writes = [...STEPS, { local: snapshot(2, 9, [1]) }].map((step) => perform(storage, step));
  await storage.close();
  machine.disk.losePower(0, false);
  expect(stateOf(await machine.open())).toEqual(FINAL);
  await Promise.all(writes);
  await expect(perform(storage, {})).rejects.toThrow("The storage in the test disk is closed.");
});

/** The simulated disk needs only microtasks, so a call that is pending after them is blocked. */
const finishes = (call: Promise<unknown>): Promise<boolean> =>
  Promise.race([call.then(() => true), setImmediate(false)]);

async function openWithEntries(machine: Machine): Promise<FileStorage> {
  const storage = await machine.open();
  await perform(storage, { entries: entries(1, 1, 9), hardState: hardState(1, 2, 9) });
  return storage;
}

test("saves continue while a snapshot is written, and close waits for the snapshot", async () => {
  const machine = new Machine(1, ["lostCache", "lostNames"]);
  const storage = await openWithEntries(machine);
  const resume = machine.stall("snapshots");
  const calls = [5, 9, 7].map((at) => perform(storage, { local: snapshot(1, at, [1]) }));
  expect(await finishes(perform(storage, { mustSync: false }))).toBe(true);
  expect(await finishes(perform(storage, { entries: entries(1, 10, 20) }))).toBe(true);
  expect(await finishes(Promise.race([...calls, storage.close()]))).toBe(false);
  resume();
  await storage.close();
  machine.disk.losePower(0, false);
  const expected = { snapshot: snapshot(1, 9, [1]), entries: entries(1, 10, 20) };
  expect(stateOf(await machine.open())).toMatchObject(expected);
});

test("a heartbeat waits for earlier Readys, but not for the release of segments", async () => {
  const machine = new Machine(1);
  const storage = await openWithEntries(machine);
  machine.stall("log");
  expect(await finishes(perform(storage, { local: snapshot(1, 9, [1]) }))).toBe(false);
  expect(await finishes(perform(storage, { mustSync: false }))).toBe(true);
  void perform(storage, { hardState: hardState(2, 3, 9) });
  expect(await finishes(perform(storage, { mustSync: false }))).toBe(false);
});

test("a failed snapshot also rejects heartbeats", async () => {
  const machine = new Machine(1);
  const storage = await openWithEntries(machine);
  machine.disk.failNextSync();
  await expect(perform(storage, { local: snapshot(1, 9, [1]) })).rejects.toThrow("fsync failed");
  await expect(perform(storage, { mustSync: false })).rejects.toThrow("fsync failed");
});

test.each([1, 4, 30])(
  "a power failure loses nothing saved if snapshots overlap with a log that is %d times as fast",
  async (ratio) => {
    for (let limit = 0, isDone = false; !isDone; limit++) {
      const machine = new Machine(limit, ["tornSectors", "lostNames"]);
      const storage = await machine.open();
      const waiting: Record<Writer, (() => void)[]> = { log: [], snapshots: [] };
      machine.delay = (writer) => new Promise((resolve) => waiting[writer].push(resolve));
      let allowed = [INITIAL];
      let covered = 0;
      const run = async (): Promise<void> => {
        for (const step of STEPS) {
          const call = perform(storage, step);
          if ("local" in step) {
            void call.then(() => (covered = Math.max(covered, step.local.metadata.index)));
            continue;
          }
          allowed = statesDuring(allowed[0]!, step);
          await call;
          allowed = allowed.slice(-1);
        }
        await storage.close();
      };
      const running = run();
      // The first operation must be waiting, or it would run after the power failure.
      await finishes(running);
      for (let turn = 0; turn < limit; turn++) {
        const { log, snapshots } = waiting;
        const preferred = turn % (ratio + 1) === 0 ? snapshots : log;
        (preferred.shift() ?? log.shift() ?? snapshots.shift())?.();
        isDone = await finishes(running);
      }
      machine.disk.losePower(0, false);
      machine.delay = () => {};
      const found = stateOf(await machine.open());
      const { index: at } = found.snapshot.metadata;
      expect(at).toBeGreaterThanOrEqual(Math.max(covered, allowed[0]!.snapshot.metadata.index));
      const local = STEPS.find((step) => "local" in step && step.local.metadata.index === at) ?? {};
      const matches = allowed.some((state) =>
        isDeepStrictEqual(statesDuring(state, local).at(-1), found),
      );
      expect(matches, `after ${limit} turns`).toBe(true);
    }
  },
);

test.each<[Step, string]>([
  [{ entries: entries(2, 8, 8) }, "entry 8 leaves a gap after entry 6"],
  [{ entries: entries(2, 4, 7) }, "entry 4 would replace a committed entry"],
  [{ entries: [...entries(2, 7, 7), ...entries(2, 9, 9)] }, "entries[1].index must be 8, not 9"],
  [{ hardState: hardState(1, 2, 4) }, "the term went back from 2 to 1"],
  [{ hardState: hardState(2, 1, 4) }, "the vote in term 2 changed from 3 to 1"],
  [{ hardState: hardState(2, 3, 3) }, "the commit index went back from 4 to 3"],
  [{ hardState: hardState(2, 3, 7) }, "commit index 7 is beyond the last entry, 6"],
  [{ hardState: hardState(NaN, 3, 4) }, "hardState.term must be a non-negative integer"],
  [{ snapshot: snapshot(1, 1, [1]) }, "snapshot 1 is older than the stored snapshot 2"],
  [{ mustSync: undefined as never }, "the argument must be the result of node.ready()"],
  [{ local: snapshot(2, 5, [1]) }, "index 5 is beyond the commit index, 4"],
  [{ local: { ...snapshot(2, 3, [1]), data: "x" as never } }, 'must be a Uint8Array, not "x"'],
])("an invalid write is rejected and leaves the storage usable: %#", async (step, error) => {
  const machine = new Machine(1);
  const storage = await machine.open();
  await perform(storage, { entries: entries(2, 1, 6), hardState: hardState(2, 3, 4) });
  await perform(storage, { local: snapshot(2, 2, [1, 2, 3]) });
  await expect(perform(storage, step)).rejects.toThrow(error);
  await perform(storage, { entries: entries(2, 7, 7) });
  expect(stateOf(await machine.open())).toMatchObject({
    term: 2,
    vote: 3,
    entries: entries(2, 3, 7),
  });
});
