/** Drives a fresh snapshot store through random saves, disk errors, power failures and corruptions. */
import { assert } from "../../../base/assert.ts";
import { equalBytes, joinBytes } from "../../../base/bytes.ts";
import { index, nodeId, term } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import { findSnapshots, snapshotOfFileName, SnapshotStore } from "../../../wal/index.ts";
import type { DiskImage, SnapshotFile } from "../../../wal/index.ts";
import { encodeSnapshot, snapshotFileName } from "../../../wal/snapshotFile.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { withChecksum } from "../../checkers/recovery/plainLog.ts";
import { assertMatches } from "../componentRun.ts";
import { needsSpace, ScratchDisk } from "./scratchDisk.ts";

const GROUPS = [0, 3];
const RESTART_COUNT = 8;
const STEPS_MAX = 24;

/** The snapshot that belongs in each file, including the temporary ones. */
type Contents = Map<string, SnapshotFile>;

export function playSnapshotStore(chance: Chance, played: string[]): void {
  const contents: Contents = new Map();
  let image = new Map<string, Uint8Array>();
  for (let left = RESTART_COUNT; left > 0; left--) {
    const disk = new ScratchDisk(image);
    playStore(image, disk, contents, chance, played);
    played.push("recover the snapshots");
    image = disk.crashed(chance);
    for (const [file, bytes] of image) {
      // A second corruption could turn the file into another valid snapshot.
      if (isIntact(file, image, contents) && chance.below(3) === 0)
        image.set(file, corrupted(bytes, image, chance));
    }
    checkFound(image, contents, pick(chance, [null, null, ...GROUPS]));
  }
}

function playStore(
  image: DiskImage,
  disk: ScratchDisk,
  contents: Contents,
  chance: Chance,
  played: string[],
): void {
  let lastId = 0;
  const found = findSnapshots(image);
  const store = new SnapshotStore(found, () => ++lastId);
  const obsolete = new Set(found.leftovers);
  const newest = new Map(found.snapshots.toReversed().map((one) => [one.group, one.index]));
  const supersede = (group: number, kept?: string): void => {
    for (const file of disk.files.keys())
      if (contents.get(file)!.group === group && file !== kept) obsolete.add(file);
  };
  let saving: SnapshotFile | null = null;
  for (let left = chance.below(STEPS_MAX); left > 0; left--) {
    const group = pick(chance, GROUPS);
    if (group !== saving?.group && chance.below(12) === 0) {
      played.push(`forget group ${group}`);
      store.forget(group);
      supersede(group);
      newest.delete(group);
    } else if (saving === null && chance.below(2) === 0) {
      saving = snapshotAt(group, (newest.get(group) ?? 1) + chance.below(3), contents, chance);
      played.push(`save ${snapshotFileName(saving)}`);
      store.save(saving);
    }
    assertMatches("store.saving", store.saving, saving);
    const operation = store.nextOperation();
    assertMatches(
      "whether the store is idle",
      operation === null,
      saving === null && obsolete.size === 0,
    );
    if (operation === null) continue;
    played.push(operation.kind);
    if (operation.kind === "remove")
      assert(obsolete.delete(operation.file), `${operation.file} would be removed`);
    assertMatches("a second operation", store.nextOperation(), null);
    assertMatches(
      "store.owns",
      [store.owns(operation.id), store.owns(operation.id + 1)],
      [true, false],
    );
    const completion = disk.execute(operation, chance);
    const progress = store.complete(completion);
    const { error } = completion;
    if (error !== null) {
      const outcome = needsSpace(operation) ? error.kind : "failed";
      assertMatches("progress", progress, { outcome, reason: error.message });
      if (outcome === "failed")
        return assertMatches("the next operation", store.nextOperation(), null);
      if (operation.kind === "append") obsolete.add(operation.file);
      saving = null;
    } else if (saving !== null && operation.kind === "syncDirectory") {
      assertMatches("progress", progress, { outcome: "saved", snapshot: saving });
      const [file, bytes] = [snapshotFileName(saving), encodeSnapshot(saving)];
      assertMatches(file, disk.durableFiles.get(file), { bytes, durableBytes: bytes.length });
      supersede(saving.group, file);
      newest.set(saving.group, saving.index);
      saving = null;
    } else assertMatches("progress", progress, { outcome: "completed" });
  }
}

function snapshotAt(group: number, at: number, contents: Contents, chance: Chance): SnapshotFile {
  const nodes = (): NodeId[] =>
    Array.from({ length: chance.below(3) }, () => nodeId(chance.below(9)));
  const lists = {
    voters: nodes(),
    learners: nodes(),
    votersOutgoing: nodes(),
    learnersNext: nodes(),
  };
  const members = { ...lists, autoLeave: chance.below(2) === 0 };
  const data = new Uint8Array(chance.below(4)).fill(at);
  const file = snapshotFileName({ group, index: index(at) });
  const snapshot = contents.get(file) ?? {
    group,
    index: index(at),
    term: term(at + 7),
    members,
    data,
  };
  contents.set(file, snapshot).set(`${file}.tmp`, snapshot);
  return snapshot;
}

function corrupted(bytes: Uint8Array, image: DiskImage, chance: Chance): Uint8Array {
  const body = bytes.subarray(0, -4);
  const flipped = (at: number): Uint8Array => bytes.with(at, bytes[at]! ^ 1);
  return pick(chance, [
    flipped(chance.below(bytes.length)),
    bytes.subarray(0, chance.below(6)),
    pick(chance, [...image.values()]),
    // These have a correct checksum, but another magic number, version or length.
    withChecksum(flipped(chance.below(8)).subarray(0, -4)),
    withChecksum(body.subarray(0, -1)),
    withChecksum(joinBytes([body, new Uint8Array(1)])),
  ]);
}

function isIntact(file: string, image: DiskImage, contents: Contents): boolean {
  return equalBytes(image.get(file)!, encodeSnapshot(contents.get(file)!));
}

function checkFound(image: DiskImage, contents: Contents, group: number | null): void {
  const own = [...image.keys()].filter(
    (file) => group === null || contents.get(file)!.group === group,
  );
  const complete = own.filter((file) => !file.endsWith(".tmp"));
  const valid = complete.filter((file) => isIntact(file, image, contents));
  const found = findSnapshots(image, group);
  assertMatches("the snapshot files", found, {
    snapshots: valid
      .map((file) => contents.get(file)!)
      .sort((one, other) => other.index - one.index),
    ignored: complete.filter((file) => !valid.includes(file)).map((file) => ({ file })),
    leftovers: own.filter((file) => !complete.includes(file)),
  });
  for (const { file, reason } of found.ignored)
    assert(reason.includes(" "), `${file} would be ignored without an explanation, as "${reason}"`);
  assertMatches("the names of snapshots", own.filter(snapshotOfFileName), complete);
}
