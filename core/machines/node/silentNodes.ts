import type { NodeId } from "../../base/ids.ts";
import type { ClientPayload } from "../network/network.ts";
import type { Process } from "./process.ts";
import { CLIENTS_MAX } from "../options/runOptions.ts";

interface Postponed {
  readonly node: NodeId;
  readonly notify: () => void;
}

/**
 * A machine without power cannot reset or refuse a connection, so its clients
 * find out only when their requests time out, or when the power returns.
 */
export class SilentNodes {
  /** The resets that clients have yet to receive, by connection. */
  readonly #postponed = new Map<number, Postponed>();

  /** Calls `notify`, which tells a client that its connection has failed, as soon as the node is able to. */
  reset(
    { node, hasPower }: Pick<Process, "node" | "hasPower">,
    { client, connection }: ClientPayload,
    notify: () => void,
  ): void {
    // An external client's timeouts run in real time, so it is always notified.
    if (hasPower || client > CLIENTS_MAX) notify();
    else if (!this.#postponed.has(connection)) this.#postponed.set(connection, { node, notify });
  }

  /** Drops the reset of a connection that its client has closed. */
  forget(connection: number): void {
    this.#postponed.delete(connection);
  }

  poweredOn(node: NodeId): void {
    for (const [connection, postponed] of this.#postponed) {
      if (postponed.node !== node) continue;
      this.#postponed.delete(connection);
      postponed.notify();
    }
  }
}
