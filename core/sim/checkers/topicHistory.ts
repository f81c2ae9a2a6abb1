import type { MetadataRead, ReadMode } from "../../broker/consensus/metadataRead.ts";
import type { WorldEvent } from "../world/worldEvent.ts";
import { KeyHistory } from "./linearizability.ts";
import type { KeyOperation } from "./linearizability.ts";

const PRESENT = 1;

/**
 * Treats a topic as a key, which its creation writes and every later `readMetadata` reads. The topic is the last one
 * that was requested from a chosen node, and an operation's client is the node that was asked.
 */
export class TopicHistory {
  history: KeyHistory = new KeyHistory();
  readonly modes: WeakMap<KeyOperation, ReadMode> = new WeakMap();
  #creation: KeyOperation | null = null;
  /** Keyed by node and read number. */
  readonly #reads = new Map<string, KeyOperation>();
  /** A read that was called, and that its node has not yet numbered. */
  #newRead: KeyOperation | null = null;

  observe({ atUs, node, event }: WorldEvent): void {
    const action = event.kind === "actionTaken" ? event.action : null;
    if (action?.kind === "createTopic" && action.node !== undefined) {
      this.history = new KeyHistory();
      this.#reads.clear();
      this.#creation = this.history.call(
        action.node,
        { type: "write", key: action.topic, value: PRESENT },
        atUs,
      );
    }
    const creation = this.#creation;
    if (creation === null) return;
    const { key } = creation.request;
    if (action !== null) this.#newRead = null;
    if (action?.kind === "readMetadata") {
      this.#newRead = this.history.call(action.node, { type: "read", key }, atUs);
      this.modes.set(this.#newRead, action.mode);
    } else if (event.kind === "readProgressed" && event.group === undefined) {
      this.#readProgressed(node, event.read, atUs);
    } else if (event.kind === "operationEnded" && event.createdTopic === key) {
      if (creation.result === null) this.history.finish(creation, { type: "write_ok" }, atUs);
    } else if (event.kind === "commandApplied" && event.command.kind === "deleteTopic") {
      // A key cannot be deleted, so the history ends here.
      if (event.command.topic === key) this.#creation = null;
    }
  }

  #readProgressed(node: number, { number, state, topics }: MetadataRead, atUs: number): void {
    if (this.#newRead?.client === node) this.#reads.set(`${node} ${number}`, this.#newRead);
    this.#newRead = null;
    const read = this.#reads.get(`${node} ${number}`);
    if (read === undefined) return;
    if (state === "failed") this.history.abandon(read);
    if (state !== "served") return;
    const isPresent = topics?.includes(read.request.key);
    this.history.finish(
      read,
      isPresent ? { type: "read_ok", value: PRESENT } : { type: "missing" },
      atUs,
    );
  }
}
