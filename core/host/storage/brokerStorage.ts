import type { NodeId } from "../../base/ids.ts";
import type { BrokerConfig, DiskMark, Recovery } from "../../broker/index.ts";
import type { DiskCompletion, DiskOperation } from "../../wal/index.ts";

/** The options of `openBrokerStorage`. */
export interface BrokerStorageOptions {
  /** The broker that owns the directory. No other broker can open it. */
  readonly id: NodeId;
  /**
   * The brokers with which the cluster was created, the same on every broker; `[id]` for a standalone broker.
   * They are stored when the directory is first used, and change afterward only through the metadata log.
   */
  readonly initialVoters: readonly NodeId[];
}

/** A broker's configuration without the fields that its data directory provides. */
export type HostedBrokerConfig = Omit<
  BrokerConfig,
  "id" | "peers" | "joinGeneration" | "diskMarks" | "diskId" | "startId" | "isDiskCopy"
>;

/** The first two arguments of `new Broker(config, recovery, nowUs)`, for one broker. */
export interface LoadedBroker {
  /** The configuration that was passed to `load`, with the fields that the directory provides. */
  readonly config: BrokerConfig;
  /** The state that was read from the directory. */
  readonly recovery: Recovery;
}

/** A broker's locked data directory, which executes the broker's disk operations. */
export interface BrokerStorage {
  /**
   * Reads the directory for a new `Broker`, without blocking the event loop for long. Pass each completion to
   * that broker as a `diskCompletion` input. A broker from an earlier `load` gets no more completions and must be
   * discarded. Rejects if the files are corrupt or belong to another cluster.
   */
  load(
    config: HostedBrokerConfig,
    onCompletion: (completion: DiskCompletion) => void,
  ): Promise<LoadedBroker>;

  /** Queues the operation of a `disk` output. Its completion, which reports any error, always arrives later. */
  submit(operation: DiskOperation): void;

  /**
   * Saves `broker.diskMarks`, with which the cluster detects an empty or outdated disk. Call this after every
   * step or batch of steps. It writes in the background, and only if the marks have changed. A failed write is
   * retried, and reported as a process warning.
   */
  saveMarks(marks: readonly DiskMark[]): void;

  /**
   * Empties the disk once `broker.nextGeneration` is set. Discard the broker first, and call `load` afterward.
   * Resolves to the subdirectory to which the old files were moved, or to null if there were none.
   */
  replaceDisk(generation: number): Promise<string | null>;

  /** Finishes pending writes, and unlocks the directory. Stop stepping the broker first. */
  close(): Promise<void>;
}
