import type { BrokerConfig } from "../../../core/broker/index.ts";
import type { Recovered } from "../../../core/broker/storage/recover.ts";
import type { Chance } from "../../../core/base/chance.ts";
import type { PlacedRecord } from "../../../core/machines/disk/walFiles.ts";

/** The files and settings from which a broker would start. */
export interface DiskCopy {
  readonly files: Map<string, Uint8Array>;
  /** Completes "If ...". */
  readonly cause: string;
  /** A broker that starts "maybe" must have lost nothing. */
  readonly starts: "always" | "maybe" | "never";
  readonly config?: Partial<BrokerConfig>;
  /** For records that no broker wrote: whether recovery returns them. It replaces all other checks. */
  readonly isRecovered?: (recovered: Recovered) => boolean;
}

/** The synced bytes of an idle disk, and the position of its WAL's last record. */
export interface Original {
  readonly files: Map<string, Uint8Array>;
  readonly lastFile: string;
  readonly records: readonly PlacedRecord[];
  readonly config: BrokerConfig;
}

/** Changes the files. Returns null if it does not apply, or if no recovery could notice the change. */
export type Corruption = (
  original: Original,
  chance: Chance,
) => (Pick<DiskCopy, "cause"> & Partial<DiskCopy>) | null;
