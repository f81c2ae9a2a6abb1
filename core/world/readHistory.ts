import type { MetadataRead, ReadMode } from "../broker/consensus/metadataRead.ts";
import type { WorldEvent } from "./worldEvent.ts";
import { KeyHistory } from "../invariants/linearizability.ts";
import type { KeyOperation } from "../invariants/linearizability.ts";

const PRESENT = "present";

/**
 * The reads of one key, and its writes. With a `partition`, the key is that group's last record, which `produce`
 * writes and `readRecord` reads. Otherwise it is the last topic that was requested from a chosen node, which its
 * creation writes and `readMetadata` reads. An operation's client is the node that was asked, or else 0.
 */
export class ReadHistory {
  history: KeyHistory = new KeyHistory();
  readonly modes: WeakMap<KeyOperation, ReadMode> = new WeakMap();
  /** A value in the history is an index into this list. */
  readonly values: string[] = [];
  readonly partition: string | null;
  /** The words for a write, and for the value before the first one. */
  readonly words: { readonly write: string; readonly unwritten: string };
  /** Null while there is no topic. */
  #key: string | null;
  /** Keyed by node and read number. */
  readonly #reads = new Map<string, KeyOperation>();
  /** A read that was called, and that its node has not yet numbered. */
  #newRead: KeyOperation | null = null;

  constructor(partition: string | null) {
    this.partition = partition;
    this.#key = partition && "last record";
    this.words = partition
      ? { write: "write", unwritten: "none" }
      : { write: "create", unwritten: "missing" };
  }

  observe({ atUs, node, event }: WorldEvent): void {
    const { partition } = this;
    const action = event.kind === "actionTaken" ? event.action : null;
    const isCreation = !partition && action?.kind === "createTopic" && action.node !== undefined;
    if (isCreation) {
      this.history = new KeyHistory();
      this.#reads.clear();
      this.#key = action.topic;
    }
    const key = this.#key;
    if (key === null) return;
    if (action !== null) this.#newRead = null;
    if (
      isCreation ||
      (action?.kind === "produce" && `${action.topic}-${action.partition}` === partition)
    ) {
      const value = this.#valueOf(action.kind === "produce" ? action.key : PRESENT);
      this.history.call(action.node ?? 0, { type: "write", key, value }, atUs);
    } else if (
      (action?.kind === "readMetadata" && !partition) ||
      (action?.kind === "readRecord" && action.raftGroup === partition)
    ) {
      this.#newRead = this.history.call(action.node, { type: "read", key }, atUs);
      this.modes.set(this.#newRead, action.mode);
    } else if (event.kind === "readProgressed" && (event.group === undefined) === !partition) {
      this.#readProgressed(node, event.read, atUs);
    } else if (event.kind === "operationEnded") {
      if (event.produced?.partition === partition) this.#written(event.produced.key, atUs);
      else if (!partition && event.createdTopic === key) this.#written(PRESENT, atUs);
    } else if (event.kind === "commandApplied" && event.command.kind === "deleteTopic") {
      // A key cannot be deleted, so the history ends here.
      if (event.command.topic === key) this.#key = null;
    }
  }

  #valueOf(name: string): number {
    if (!this.values.includes(name)) this.values.push(name);
    return this.values.indexOf(name);
  }

  #written(name: string, atUs: number): void {
    const value = this.#valueOf(name);
    const write = this.history.operations.findLast(
      ({ request, result }) => request.type === "write" && request.value === value && !result,
    );
    if (write !== undefined) this.history.finish(write, { type: "write_ok" }, atUs);
  }

  #readProgressed(node: number, progress: MetadataRead, atUs: number): void {
    const { number, state, record, topics } = progress;
    if (this.#newRead?.client === node) this.#reads.set(`${node} ${number}`, this.#newRead);
    this.#newRead = null;
    const read = this.#reads.get(`${node} ${number}`);
    if (read === undefined) return;
    if (state === "failed") this.history.abandon(read);
    if (state !== "served") return;
    const name = topics?.includes(read.request.key) ? PRESENT : record ? (record.key ?? "") : null;
    this.history.finish(
      read,
      name === null ? { type: "missing" } : { type: "read_ok", value: this.#valueOf(name) },
      atUs,
    );
  }
}
