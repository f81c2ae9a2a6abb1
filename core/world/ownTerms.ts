import type { NodeId } from "../base/ids.ts";
import type { BrokerEvent, PeerMessage } from "../broker/index.ts";
import type { Payload } from "../machines/network/network.ts";

/** Adds the sender's `ownTerm` to a rejected append, which does not carry it. */
export class OwnTerms {
  /** By node, group and index. */
  readonly #terms = new Map<string, number>();

  observe(node: NodeId, { kind, decision, group = 0 }: BrokerEvent): void {
    if (kind === "raftDeclined" && decision?.kind === "appendRejected")
      this.#terms.set(`${node} ${group} ${decision.index}`, decision.ownTerm);
  }

  payloadOf(from: NodeId, message: PeerMessage): Payload {
    const ownTerm =
      message.kind === "raft" && message.message.reject && message.message.type === "MsgAppResp"
        ? this.#terms.get(`${from} ${message.group} ${message.message.index}`)
        : undefined;
    return ownTerm === undefined ? message : { ...message, ownTerm };
  }
}
