/** The way back to a client: a TCP socket or an in-process connection. */
export interface Channel {
  write(frame: Uint8Array): void;
  /** Closes the channel after the pending writes. `isReported` means that the reason is already in the log. */
  end(reason: string, isReported?: boolean): void;
  /** Closes the channel immediately. */
  destroy(reason: string): void;
}

/** Why a client was turned away before it reached its broker. */
export interface Rejection {
  /** Empty if the client has not identified itself. */
  readonly clientId: string;
  /** Such as "SaslAuthenticate" or "TLS handshake". */
  readonly request: string;
  readonly reason: string;
}
