import type { DiskMark } from "../../broker/index.ts";
import type { DiskImage } from "../../wal/disk.ts";

/** A fault that can be enabled on a node's disk. `disk.ts` implements it. */
export interface DiskFaultRow {
  /** The display name, such as "Lost cache". */
  readonly title: string;
  /** A one-word label. */
  readonly short: string;
  /** The fault's effect, as a clause that completes "On n1, ...". */
  readonly effect: string;
  /** One sentence of further explanation. */
  readonly note: string;
  /**
   * Where the explorer's long runs may enable the fault: "everywhere"; on "oneNode" at a time, if it would otherwise stall
   * the cluster; or "never", if it breaks guarantees.
   */
  readonly chaos: "everywhere" | "oneNode" | "never";
}

/** The title and the effect of each disk fault. */
export const DISK_FAULT_TABLE = {
  lostCache: {
    title: "Lost cache",
    short: "cache",
    effect: "a power failure loses all unsynced data",
    note: "Without this fault, a random prefix of the unsynced data survives.",
    chaos: "everywhere",
  },
  tornSectors: {
    title: "Torn sectors",
    short: "sectors",
    effect: "a power failure keeps a random subset of the unsynced sectors",
    note: "Sectors are 512 bytes, and lost ones read as zeros.",
    chaos: "everywhere",
  },
  lostNames: {
    title: "Lost file names",
    short: "names",
    effect: "a power failure reverts unsynced directory changes",
    note: "Creating, renaming or removing a file is durable only after the directory is synced.",
    chaos: "everywhere",
  },
  lyingSync: {
    title: "Lying fsync",
    short: "lies",
    effect: "fsync reports success but persists nothing",
    note: "The loss shows only after a power failure.",
    chaos: "never",
  },
  slow: {
    title: "Slow writes",
    short: "slow",
    effect: "every disk operation takes much longer",
    note: "Any request that depends on an fsync of this disk is delayed.",
    chaos: "oneNode",
  },
  full: {
    title: "Disk full",
    short: "full",
    effect: "the disk has no space left",
    note: "Each write fails partway through.",
    chaos: "oneNode",
  },
} as const satisfies Readonly<Record<string, DiskFaultRow>>;

/** A fault that the `diskFault` action switches on or off. `DISK_FAULT_TABLE` describes each. */
export type DiskFault = keyof typeof DISK_FAULT_TABLE;

/** The keys of `DISK_FAULT_TABLE`, in the order in which the page lists them. */
export const DISK_FAULTS = Object.keys(DISK_FAULT_TABLE) as readonly DiskFault[];

/** The faults currently enabled on a disk. */
export interface DiskFaults extends Readonly<Record<DiskFault, boolean>> {
  /** Whether the next fsync will fail. */
  readonly failSync: boolean;
  /** Whether the node will lose power during its next write, leaving only a prefix of it. */
  readonly tear: boolean;
}

/** The state of a healthy disk, with every fault switched off. */
export const NO_DISK_FAULTS = {
  ...Object.fromEntries(DISK_FAULTS.map((fault) => [fault, false])),
  failSync: false,
  tear: false,
} as DiskFaults;

/** A file as the operating system sees it, and how much of it is durable. */
export interface DiskFile {
  readonly name: string;
  /** The contents are the first `sizeBytes` bytes. Valid only until the disk changes. */
  readonly bytes: Uint8Array;
  readonly sizeBytes: number;
  /** The length of the prefix that fsync has reported as durable, including `liedBytes`. */
  readonly durableBytes: number;
  /** The number of bytes at the end of `durableBytes` that are not really durable, because fsync lied. */
  readonly liedBytes: number;
  /** Whether the directory entry would survive a power failure. */
  readonly isNameDurable: boolean;
  /** Increases with every change other than an append, such as a truncation, bit flip or power failure. */
  readonly version: number;
}

/** A copy of all files of a disk, including unsynced bytes. */
export interface DiskBackup {
  readonly atUs: number;
  readonly image: DiskImage;
  readonly label: DiskLabel;
}

/**
 * The disk identity and marks that a host stores alongside a broker's files. In the simulator they are always
 * durable.
 */
export interface DiskLabel {
  /** The number of times the disk has been wiped. */
  readonly serial: number;
  readonly marks: readonly DiskMark[];
  /** See `BrokerConfig.isDiskCopy`. It holds until a broker has used the disk. */
  readonly isCopy?: boolean;
}

/**
 * How a backup is restored. "copy": into the emptied directory. "overwrite": over the present files, of which those
 * that the backup lacks remain. "snapshot": as an image of the whole disk, which does not show as a copy.
 */
export type RestoreMethod = "copy" | "overwrite" | "snapshot";

/** The files that had unsynced bytes when the node crashed. */
export interface DiskCrash {
  readonly cause: "kill" | "power";
  /** `after` is null if the crash undid the file's creation. */
  readonly files: readonly { readonly before: DiskFile; readonly after: DiskFile | null }[];
}

/** A read-only view of one node's disk. */
export interface DiskProbe {
  /** Sorted by name. */
  readonly files: readonly DiskFile[];
  readonly faults: DiskFaults;
  /** The total size that the files may reach, as set by the `limitDisk` action. 0 or absent means no limit. */
  readonly capacityBytes?: number;
  /** The latest backup, if one was taken. */
  readonly backup?: DiskBackup | undefined;
  /** Recorded only in a world that keeps recent history for its view. */
  readonly lastCrash?: DiskCrash | undefined;
}
