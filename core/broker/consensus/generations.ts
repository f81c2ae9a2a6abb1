import type { NodeId } from "../../base/ids.ts";
import type { PeerMessage } from "../io.ts";
import type { MetadataState } from "./metadataState.ts";

/**
 * Tracks the disk generations of other nodes. It uses their messages as well as the metadata, because a node
 * that has just joined has no metadata yet.
 */
export class Generations {
  readonly #self: NodeId;
  readonly #own: number;
  readonly #state: MetadataState;
  readonly #received = new Map<NodeId, number>();

  constructor(self: NodeId, own: number, state: MetadataState) {
    this.#self = self;
    this.#own = own;
    this.#state = state;
  }

  /**
   * A node with a replaced disk has lost its votes and acknowledgments. It must not vote or lead until it has
   * applied the command that removed its old disk; after that command, no decision can depend on the old
   * disk.
   */
  get canVote(): boolean {
    if (this.#own === 0) return true;
    return this.#state.metadata.nodes.get(this.#self)?.generation === this.#own;
  }

  of(node: NodeId): number {
    const agreed = this.#state.metadata.nodes.get(node)?.generation ?? 0;
    return Math.max(agreed, this.#received.get(node) ?? 0);
  }

  /**
   * Whether a message was sent from or to a disk that has since been replaced. The votes and acknowledgments
   * in such a message are no longer valid.
   */
  isStale(from: NodeId, message: PeerMessage): boolean {
    if (message.kind === "response") return false;
    if (message.generation < this.of(from)) return true;
    if (message.generation > 0) this.#received.set(from, message.generation);
    return message.kind === "raft" && message.toGeneration < this.#own;
  }

  /**
   * False for a removed node that is still in the Raft configuration. The progress that Raft tracks for it
   * describes the old disk.
   */
  isReachable(node: NodeId): boolean {
    return this.#state.metadata.nodes.get(node)?.state !== "removed";
  }

  /**
   * Whether a message has come from the node's current disk. The cluster may have admitted that disk, and even
   * elected it, while this node's metadata still lists it as removed.
   */
  hasReturned(node: NodeId): boolean {
    return this.#received.get(node) === this.of(node);
  }
}
