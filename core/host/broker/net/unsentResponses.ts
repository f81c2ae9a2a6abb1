import type { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import type { ConnectionLimits } from "./connectionLimits.ts";
import { MemoryBudget } from "./memoryBudget.ts";
import { readSendQueues } from "./sendQueues.ts";

/** Stalled clients may keep this share of the memory for responses, so that the others still get large ones. */
const STALLED_SHARE_MAX = 7 / 8;
const CHECK_INTERVAL_MS = 250;
/** A client that was seen to read its backlog may pause this many times longer than `stalledMs`. */
const READER_PATIENCE = 4;

/** The state of a connection at the first check that found it so. */
interface Observation {
  readonly writtenAtMs: number;
  readonly queuedBytes: number | undefined;
  /** The connection is stalled if it is still in this state after this time. */
  readonly deadlineMs: number;
}

/**
 * Counts the responses that clients have not taken yet, and closes stalled clients while memory is short.
 * Linux completes a write only once a third of the send buffer is free, which can take a slow reader many
 * seconds, so a change of the kernel's send queue also counts as progress.
 */
export class UnsentResponses {
  readonly #budget: MemoryBudget;
  readonly #stalledMs: number;
  readonly #readQueues: typeof readSendQueues;
  readonly #observations = new WeakMap<Socket, Observation>();
  readonly #checks: NodeJS.Timeout;
  #isChecking = false;

  constructor(
    { responseBytesMax, stalledMs }: ConnectionLimits,
    disconnect: (socket: Socket) => void,
    readQueues = readSendQueues,
  ) {
    this.#budget = new MemoryBudget(STALLED_SHARE_MAX * responseBytesMax, disconnect);
    this.#stalledMs = stalledMs;
    this.#readQueues = readQueues;
    this.#checks = setInterval(() => void this.#closeStalled(), CHECK_INTERVAL_MS).unref();
  }

  get totalBytes(): number {
    return this.#budget.totalBytes;
  }

  /** Records the size of a connection's unsent responses, and whether a write has just completed. */
  hold(socket: Socket, bytes: number, hasProgressed: boolean): void {
    this.#budget.hold(socket, bytes, hasProgressed);
    if (bytes === 0) this.#observations.delete(socket);
  }

  release(socket: Socket): void {
    this.#budget.release(socket);
  }

  close(): void {
    clearInterval(this.#checks);
  }

  async #closeStalled(): Promise<void> {
    if (this.#isChecking || !this.#budget.isExceeded) return;
    this.#isChecking = true;
    const startMs = performance.now();
    // Even a client that reads nothing fills the socket buffers first.
    const blocked = (): Map<Socket, number> => this.#budget.idleSince(startMs - CHECK_INTERVAL_MS);
    const queues = await this.#readQueues([...blocked().keys()]);
    // After a pause of this process, the sockets must first report their progress.
    await setImmediate();
    for (const [socket, writtenAtMs] of blocked()) {
      this.#observe(socket, writtenAtMs, queues.get(socket));
    }
    this.#budget.enforce((socket, writtenAtMs) => {
      const seen = this.#observations.get(socket);
      return seen?.writtenAtMs === writtenAtMs && seen.deadlineMs < startMs;
    });
    this.#isChecking = false;
  }

  #observe(socket: Socket, writtenAtMs: number, queuedBytes: number | undefined): void {
    const seen = this.#observations.get(socket);
    // The kernel's table can skip a row while other connections open and close.
    const isQueueSame = queuedBytes === undefined || queuedBytes === seen?.queuedBytes;
    if (seen?.writtenAtMs === writtenAtMs && isQueueSame) return;
    const patienceMs = this.#stalledMs * (seen === undefined ? 1 : READER_PATIENCE);
    const deadlineMs = performance.now() + patienceMs;
    this.#observations.set(socket, { writtenAtMs, queuedBytes, deadlineMs });
  }
}
