import type { NodeId } from "../../core/base/ids.ts";
import { isLocalThread } from "../../core/raft/message.ts";
import type { Message } from "../../core/raft/message.ts";

/** Messages within a process: to the node itself, or to and from its local threads. */
const isLocal = (m: Message): boolean =>
  m.from === m.to || isLocalThread(m.from) || isLocalThread(m.to);

/** Messages in flight, in the order in which they were sent. */
export class Network {
  #messages: Message[] = [];

  send(messages: readonly Message[]): void {
    this.#messages.push(...messages);
  }

  has(to: NodeId): boolean {
    return this.#messages.some((m) => m.to === to);
  }

  /** Removes and returns the messages to `to`, optionally of one type. */
  take(to: NodeId, type: string | undefined): readonly Message[] {
    return this.#takeIf((m) => m.to === to && (type === undefined || m.type === type));
  }

  /** Like `take`, but skips local messages, which the network cannot lose. */
  takeRemote(to: NodeId, type: string | undefined): readonly Message[] {
    return this.#takeIf(
      (m) => m.to === to && !isLocal(m) && (type === undefined || m.type === type),
    );
  }

  /** Drops the local messages of a crashed process. */
  forgetLocal(node: NodeId): void {
    this.#takeIf((m) => m.to === node && isLocal(m));
  }

  #takeIf(matches: (m: Message) => boolean): readonly Message[] {
    const taken = this.#messages.filter(matches);
    this.#messages = this.#messages.filter((m) => !matches(m));
    return taken;
  }
}
