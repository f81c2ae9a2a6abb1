import type { Load } from "./load.ts";

/** A cluster that suffers one fault per round. */
export interface Rounds {
  /** Small enough that segments and their indexes roll over in every round. */
  readonly segmentBytes: number;
  /** The number of rounds so far that have harmed data directories. */
  readonly directoryFaults: number;
  /** Injects the next fault and resolves when all brokers are running again. */
  next(load: Load): Promise<void>;
  stop(): Promise<void>;
}
