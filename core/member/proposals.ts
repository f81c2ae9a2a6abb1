import { ByteWriter } from "../base/bytes.ts";
import { NO_NODE } from "../base/ids.ts";
import type { RawNode } from "../raft/index.ts";
import type { Call } from "./call.ts";
import { REQUEST_HEADER_BYTES, writeRequest } from "./request.ts";
import type { Origin, Request } from "./request.ts";

/** A request waits while it is this far ahead of the oldest unfinished one, which bounds the results of a session. */
export const WINDOW = 1_024;

export interface Proposal extends Pick<Request, "kind" | "payload"> {
  readonly call: Call;
  readonly applied: (result: unknown) => void;
}

/** This member's unfinished requests. It proposes them in order, and again until each is applied. */
export class Proposals {
  /** The total size of the waiting payloads. */
  sizeBytes = 0;
  readonly #origin: Origin;
  readonly #retryTicks: number;
  /** By serial, oldest first. */
  readonly #waiting = new Map<number, Proposal>();
  #lastSerial = 0;
  #lastSent = 0;
  #ticksWithoutResult = 0;

  constructor(origin: Origin, retryTicks: number) {
    this.#origin = origin;
    this.#retryTicks = retryTicks;
  }

  add(proposal: Proposal): void {
    const serial = ++this.#lastSerial;
    if (this.#waiting.size === 0) this.#ticksWithoutResult = 0;
    this.#waiting.set(serial, proposal);
    this.sizeBytes += proposal.payload.length;
    proposal.call.onEnd(() => this.#take(serial));
  }

  applied(serial: number, result: unknown): void {
    this.#ticksWithoutResult = 0;
    this.#take(serial)?.applied(result);
  }

  tick(node: RawNode): void {
    // A leader's own proposals cannot get lost within its term.
    if (node.role !== "leader" && ++this.#ticksWithoutResult >= this.#retryTicks) this.retry();
  }

  retry(): void {
    this.#lastSent = 0;
    this.#ticksWithoutResult = 0;
  }

  send(node: RawNode): void {
    if (this.#lastSent === this.#lastSerial || node.lead === NO_NODE) return;
    const [floor = 0] = this.#waiting.keys();
    const batch: (readonly [number, Proposal])[] = [];
    for (const each of this.#waiting) {
      if (each[0] >= floor + WINDOW) break;
      if (each[0] > this.#lastSent) batch.push(each);
    }
    if (batch.length === 0 || node.proposeBatch(this.#encode(batch, floor)) !== "ok") return;
    for (const [serial, { call }] of batch) {
      call.mayTakeEffect = true;
      this.#lastSent = serial;
    }
  }

  #encode(batch: readonly (readonly [number, Proposal])[], floor: number): Uint8Array[] {
    const { id, start } = this.#origin;
    const payloadBytes = batch.reduce((sum, [, { payload }]) => sum + payload.length, 0);
    const writer = new ByteWriter("big", batch.length * REQUEST_HEADER_BYTES + payloadBytes);
    let previous = this.#lastSent < floor ? 0 : this.#lastSent;
    return batch.map(([serial, { kind, payload }]) => {
      const from = writer.size;
      writeRequest(writer, { kind, id, start, serial, previous, floor, payload });
      previous = serial;
      return writer.peek().subarray(from);
    });
  }

  #take(serial: number): Proposal | undefined {
    const proposal = this.#waiting.get(serial);
    this.#waiting.delete(serial);
    this.sizeBytes -= proposal?.payload.length ?? 0;
    return proposal;
  }
}
