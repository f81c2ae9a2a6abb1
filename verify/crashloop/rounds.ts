/** A cluster that suffers one fault per round. */
export interface Rounds {
  /** Small enough that segments and their indexes roll over in every round. */
  readonly segmentBytes: number;
  /** Injects the next fault and resolves when all brokers are running again. */
  next(): Promise<void>;
  stop(): Promise<void>;
}
