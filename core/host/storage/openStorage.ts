import { existsSync } from "node:fs";
import { join } from "node:path";
import { custom } from "../../base/field.ts";
import type { AnyField } from "../../base/field.ts";
import type { NodeId } from "../../base/ids.ts";
import { isCount } from "../../raft/wellFormed.ts";
import { checkFields, checkValue, PATH } from "../cluster/arguments.ts";
import { BrokerDirectory } from "./brokerDirectory.ts";
import type { BrokerStorage, BrokerStorageOptions } from "./brokerStorage.ts";
import type { Advice } from "./disk/dataDirectoryError.ts";
import { lockDirectory } from "./disk/directoryLock.ts";
import { createDirectory, replaceFileSync } from "./disk/directorySync.ts";
import { FileDisk } from "./disk/fileDisk.ts";
import { IDENTITY_FILE } from "./disk/identity.ts";
import { MarksFile, WRITE_INTERVAL_MS } from "./disk/marksFile.ts";
import { DiskStorage } from "./diskStorage.ts";
import type { StorageDisk } from "./diskStorage.ts";
import type { FileStorage, StorageOptions } from "./fileStorage.ts";

/**
 * Opens a node's storage, creating the directory if necessary. Restore the state machine from `snapshot()`;
 * a `RawNode` on this storage then returns the later committed entries again. With its option `applied`, the
 * node starts after that index instead, with the membership that it had there.
 *
 * Rejects if the directory is in use, belongs to another node, is corrupt, or has lost records that are known
 * to have been synced. Emits a process warning if the log ends with an incomplete write.
 */
export async function openStorage(
  directory: string,
  options: StorageOptions,
): Promise<FileStorage> {
  checkValue("openStorage()", "the directory", directory, PATH);
  checkFields("openStorage()", options, {
    required: { id: NODE_ID, initialVoters: NODE_IDS },
    optional: { segmentBytesMax: integerFrom(1), trailingEntries: integerFrom(0) },
  });
  if (existsSync(join(directory, IDENTITY_FILE))) {
    throw new Error(`${directory} is a broker's data directory. Choose another directory.`);
  }
  const disk = await openDisk(directory, options.id);
  try {
    return await DiskStorage.open(disk, options);
  } catch (error) {
    await disk.close();
    throw error;
  }
}

/**
 * Opens and locks a broker's data directory, creating it if necessary. Call `load` to start a broker from it.
 *
 * Rejects if the directory is in use or belongs to another broker.
 */
export async function openBrokerStorage(
  directory: string,
  options: BrokerStorageOptions,
): Promise<BrokerStorage> {
  checkValue("openBrokerStorage()", "the directory", directory, PATH);
  checkFields("openBrokerStorage()", options, {
    required: { id: NODE_ID, initialVoters: NODE_IDS },
    optional: {},
  });
  const { id, initialVoters } = options;
  const isStandalone = initialVoters.every((voter) => voter === id);
  const claim = { node: id, name: "", isNamed: false, voters: isStandalone ? [] : initialVoters };
  return await BrokerDirectory.open(directory, { claim, advice: ADVICE, warn });
}

const warn = (message: string): void => process.emitWarning(message);

const ADVICE: Advice = {
  inUse: "Close that storage, or choose another directory.",
  otherBroker: 'Check the directory and "id".',
  otherLog: 'Check the directory, "id" and "initialVoters".',
  wasStandalone: 'Check the directory, or list only this broker in "initialVoters".',
  wasMember: 'Check the directory, or list the brokers in "initialVoters".',
};

async function openDisk(directory: string, node: NodeId): Promise<StorageDisk> {
  await createDirectory(directory);
  const unlock = await lockDirectory(directory, ADVICE.inUse);
  try {
    const { disk, image } = await FileDisk.open(directory);
    const disks = { log: disk, snapshots: disk.fork() };
    const marksFile = await MarksFile.open(directory, ({ message }) =>
      warn(`Cannot save the disk marks: ${message}.`),
    );
    let marks = marksFile.saved;
    const timer = setInterval(() => marksFile.update(marks), WRITE_INTERVAL_MS).unref();
    return {
      name: directory,
      image,
      get syncedSequence(): number {
        return marks[0]?.sequence ?? 0;
      },
      set syncedSequence(sequence: number) {
        if (sequence !== marks[0]?.sequence) marks = [{ node, generation: 0, sequence }];
      },
      warn,
      execute: (operation, writer) =>
        new Promise((resolve) => {
          disks[writer].onCompletion = resolve;
          disks[writer].submit(operation);
        }),
      replaceFile: (file, bytes) => replaceFileSync(join(directory, file), bytes),
      close: async () => {
        clearInterval(timer);
        await marksFile
          .close(marks)
          .finally(() => Promise.all([disks.log.close(), disks.snapshots.close()]))
          .finally(unlock);
      },
    };
  } catch (error) {
    await unlock();
    throw error;
  }
}

/** A segment header has 32 bits for its node. */
const isNodeId = (value: unknown): boolean =>
  typeof value === "number" && value >>> 0 === value && value > 0;

const NODE_ID: AnyField = custom(isNodeId, "an integer from 1 to 2^32 - 1");

const NODE_IDS: AnyField = custom(
  (ids) =>
    Array.isArray(ids) &&
    ids.length > 0 &&
    new Set(ids).size === ids.length &&
    [...ids].every(isNodeId),
  "a non-empty array of distinct node IDs",
);

const integerFrom = (min: number): AnyField =>
  custom(
    (value) => typeof value === "number" && isCount(value) && value >= min,
    `an integer, ${min} or more`,
  );
