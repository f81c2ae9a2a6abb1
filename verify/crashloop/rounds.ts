/** A cluster that suffers one fault per round. */
export interface Rounds {
  /** Injects the next fault and resolves when all brokers are running again. */
  next(): Promise<void>;
  stop(): Promise<void>;
}
