/** The way back to a client: a TCP socket or an in-process connection. */
export interface Channel {
  write(frame: Uint8Array): void;
  /** Closes the channel after the pending writes. */
  end(reason: string): void;
  /** Closes the channel immediately. */
  destroy(reason: string): void;
}
