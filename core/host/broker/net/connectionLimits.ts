/** Limits on incoming connections. Kafka's setting names are in parentheses. */
export interface ConnectionLimits {
  /** The maximum number of client and admin connections (max.connections). */
  readonly connectionsMax: number;
  /** A connection is closed if its first frame is not complete within this time. */
  readonly firstFrameMs: number;
  /** A connection is closed after being idle for this long (connections.max.idle.ms). */
  readonly idleMs: number;
  /** Stop handling a client's requests while its unsent responses exceed this size. */
  readonly unreadBytesMax: number;
  /** The maximum total size of partially received requests across all connections. */
  readonly unfinishedBytesMax: number;
  /** The maximum total size of unsent responses across all connections (queued.max.response.bytes). */
  readonly responseBytesMax: number;
  /** While responses are short of memory, a connection that has taken no data for this long may be closed. */
  readonly stalledMs: number;
}

export const CONNECTION_LIMITS: ConnectionLimits = {
  connectionsMax: 10_000,
  firstFrameMs: 30_000,
  idleMs: 600_000,
  unreadBytesMax: 65_536,
  // Enough for hundreds of concurrent requests of Kafka's default max.request.size.
  unfinishedBytesMax: 268_435_456,
  // An eighth of this is the largest fetch response.
  responseBytesMax: 134_217_728,
  // A receiver acknowledges up to 130 kB at a time, so this spares readers of 50 kB/s.
  stalledMs: 3_000,
};
