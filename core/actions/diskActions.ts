import { integer, oneOf, optional, text, withRule } from "../base/field.ts";
import { asSentence, say } from "../base/richText.ts";
import { DISK_FAULT_TABLE, DISK_FAULTS } from "../machines/disk/diskFaults.ts";
import type { DiskFault, RestoreMethod } from "../machines/disk/diskFaults.ts";
import { label } from "./action.ts";
import type { ActionTable } from "./action.ts";
import { node, onOff } from "./fields.ts";
import { mustRun, processOf } from "./nodeActions.ts";
import type { NodeAction } from "./nodeActions.ts";

/** Actions on disks. */

/** Enables or disables a fault on a node's disk. */
export interface DiskFaultAction {
  readonly kind: "diskFault";
  readonly node: number;
  readonly fault: DiskFault;
  readonly on: boolean;
}

const diskFault: ActionTable<DiskFaultAction> = {
  fields: { node, fault: oneOf(DISK_FAULTS), on: onOff },
  words: ["node", "fault", "on"],
  isTraced: true,
  check: ({ node, fault, on }, world) =>
    processOf(node, world).disk.faults[fault] === on
      ? `The fault "${fault}" is already ${on ? "on" : "off"} for n${node}'s disk.`
      : null,
  take: ({ node, fault, on }, world) => processOf(node, world).disk.setFault(fault, on),
  describe: ({ fault, on }, { name }) => {
    const { title, effect, note } = DISK_FAULT_TABLE[fault];
    const noun = title.toLowerCase();
    return on
      ? {
          did: say`injected a disk fault on ${name}: ${noun}`,
          effect: say`${noun} on ${name}`,
          fault: "disk fault",
          note: `${asSentence(effect)} ${note}`,
        }
      : {
          did: say`cleared a disk fault on ${name}: ${noun}`,
          effect: say`${name} recovered from ${noun}`,
          note: `Until now, ${effect}.`,
        };
  },
  command: (action, node) => label(DISK_FAULT_TABLE[action.fault].title, "on")(action, node),
};

/** Gives a node's disk a capacity. Unlike with the fault "full", deleting files then makes room again. */
const limitDisk: ActionTable<{
  readonly kind: "limitDisk";
  readonly node: number;
  /** The total size that the files may reach, or 0 for no limit. Larger files that already exist are kept. */
  readonly capacityBytes: number;
}> = {
  fields: { node, capacityBytes: integer(0, 2 ** 31) },
  words: ["node", "capacityBytes"],
  isTraced: true,
  take: ({ node, capacityBytes }, world) => {
    processOf(node, world).disk.capacityBytes = capacityBytes;
  },
  describe: ({ capacityBytes }, { name }) =>
    capacityBytes === 0
      ? {
          did: say`removed the size limit of the disk on ${name}`,
          effect: say`disk on ${name} enlarged`,
          note: "The disk can no longer fill up.",
        }
      : {
          did: say`limited the disk on ${name} to ${String(capacityBytes)} bytes`,
          effect: say`small disk on ${name}`,
          fault: "small disk",
          note: "A write that does not fit fails partway through.",
        },
};

/** Makes the node's next fsync fail. The bytes that it should have persisted are lost. */
const failSync: ActionTable<{ readonly kind: "failSync"; readonly node: number }> = {
  fields: { node },
  check: ({ node }, world) =>
    processOf(node, world).disk.faults.failSync
      ? `n${node}'s next fsync is already set to fail.`
      : null,
  take: (action, world) => processOf(action.node, world).disk.failNextSync(),
  describe: (_, { name }) => ({
    did: say`set the next fsync on ${name} to fail`,
    effect: say`next fsync on ${name} will fail`,
    fault: "failed fsync",
    note: "A node must stop after a failed fsync, because it cannot know what is on its disk.",
  }),
  command: label("Fail the next fsync", "on"),
};

/**
 * Powers off the node during its current write, or its next one if the disk is idle. A prefix of that write
 * survives.
 */
const tear: ActionTable<{ readonly kind: "tear"; readonly node: number }> = {
  fields: { node },
  check: ({ node }, world) =>
    mustRun(node, world, "tear") ??
    (processOf(node, world).disk.faults.tear
      ? `n${node}'s next write is already set to be torn.`
      : null),
  take: (action, world) => processOf(action.node, world).disk.tearNextWrite(world.nowUs),
  describe: (_, { name }) => ({
    did: say`set the next write on ${name} to tear`,
    effect: say`next write on ${name} will tear`,
    fault: "torn write",
    note: "The power fails during that write, and only part of it reaches the disk.",
  }),
  command: label("Tear the next write", "on"),
};

/** Silent corruption: flips one bit of a file at rest. */
export interface FlipBitAction {
  readonly kind: "flipBit";
  readonly node: number;
  readonly file: string;
  readonly byte: number;
  /** The bit position, from 0 (least significant) to 7. */
  readonly bit: number;
}

const flipBit: ActionTable<FlipBitAction> = {
  fields: {
    node,
    // Partition segment names contain the topic name, so they can be long.
    file: text((name) => /^[a-zA-Z0-9._-]{1,400}$/.test(name), "a file name"),
    byte: integer(0, 2 ** 31),
    bit: withRule(
      integer(0, 7),
      (min, max, value) => `A byte has bits ${min} to ${max}, not ${value}.`,
    ),
  },
  defaults: { bit: 0 },
  isTraced: true,
  check: ({ node, file: name, byte }, world) => {
    const file = processOf(node, world).disk.files.find((one) => one.name === name);
    if (file === undefined) return `n${node}'s disk has no file "${name}".`;
    if (file.sizeBytes === 0) return `The file "${name}" is empty, so it has no bit to flip.`;
    if (byte >= 0 && byte < file.sizeBytes) return null;
    return `The file "${name}" has bytes 0 to ${file.sizeBytes - 1}, not ${byte}.`;
  },
  take: ({ node, file, byte, bit }, world) =>
    world.flipBit(processOf(node, world), file, byte, bit),
  describe: ({ file }, { name }) => ({
    did: say`flipped a bit of ${file} on ${name}`,
    effect: say`bit flipped on ${name}`,
    fault: "flipped bit",
  }),
};

/** Powers off the node and deletes all its files. The node stays down and is not notified of the loss. */
const wipeDisk: ActionTable<NodeAction<"wipeDisk">> = {
  fields: { node },
  isTraced: true,
  take: (action, world) => world.replaceDisk(processOf(action.node, world), null),
  describe: (_, { name }) => ({
    did: say`wiped the disk on ${name}`,
    effect: say`disk on ${name} wiped`,
    fault: "wiped disk",
  }),
  command: label("Wipe disk", "on"),
};

/** Copies the node's current files, replacing the previous backup. */
const backUpDisk: ActionTable<NodeAction<"backUpDisk">> = {
  fields: { node },
  isTraced: true,
  take: (action, world) => processOf(action.node, world).disk.backUp(world.nowUs),
  describe: (_, { name }) => ({
    did: say`backed up the disk on ${name}`,
    effect: say`disk on ${name} backed up`,
    note: "The backup holds the current files and can be restored later.",
  }),
  command: label("Back up disk", "on"),
};

/** Powers off a node and restores the files from its latest backup. The node stays down. */
export interface RestoreDiskAction {
  readonly kind: "restoreDisk";
  readonly node: number;
  /** Default: "copy". */
  readonly method?: RestoreMethod;
}

const restoreDisk: ActionTable<RestoreDiskAction> = {
  fields: { node, method: optional(oneOf(["copy", "overwrite", "snapshot"])) },
  words: ["node"],
  isTraced: true,
  check: ({ node }, world) =>
    processOf(node, world).disk.backup === undefined
      ? `n${node}'s disk has no backup to restore. Back it up first.`
      : null,
  take: ({ node, method = "copy" }, world) => world.replaceDisk(processOf(node, world), method),
  describe: (_, { name }) => ({
    did: say`restored the disk on ${name} from a backup`,
    effect: say`disk on ${name} rolled back`,
    fault: "restored disk",
  }),
  command: label("Restore an old disk", "on"),
};

export const diskActions = {
  diskFault,
  limitDisk,
  failSync,
  tear,
  flipBit,
  wipeDisk,
  backUpDisk,
  restoreDisk,
};
