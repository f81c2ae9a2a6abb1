/* oxlint-disable typescript/require-await -- Errors must reject the promise instead of throwing. */
import { connectionsOf } from "../../../actions/requestFaultActions.ts";
import type { RequestMatch, World } from "../../../sim/index.ts";
import { mostUpToDateBroker } from "../../../machines/node/mostUpToDateBroker.ts";
import { checkValue, STRING } from "../../arguments.ts";
import type { ClusterContext } from "../context.ts";
import { injectFaultAction, matchOf } from "./options.ts";
import type { FaultOptions, RequestFilter } from "./options.ts";
import { RequestLog } from "./requestLog.ts";
import type { ClusterRequest } from "./requestLog.ts";

export type { ClusterRequest, FaultOptions, RequestFilter };
export type { FaultFields } from "./options.ts";

/** A fault that has been injected. */
export interface Fault {
  /** The fault's number in `requests()`, the log and the page. */
  readonly id: number;
  /** Resolves to the number of requests that the fault has hit. */
  hits(): Promise<number>;
  /** Removes the fault, and ends the delays and timed outages that it has started. */
  remove(): Promise<void>;
}

/** Faults in single requests, and the requests that clients sent. */
export interface FaultMethods {
  /**
   * Injects a fault into the next matching request, or into several. The fault is active when this resolves.
   *
   * Of several matching faults, the oldest hits. A Produce request with acks=0 has no response, so "delay" and
   * "dropResponse" pass over it, and "error" closes its connection.
   *
   * @example
   * // The broker writes the record, but the producer gets no acknowledgement and retries.
   * await cluster.injectFault({ api: "Produce", topic: "orders", effect: "dropResponse" });
   */
  injectFault(options: FaultOptions): Promise<Fault>;
  /** Removes all faults of `injectFault`. A broker that was killed or isolated without `durationMs` stays so. */
  clearFaults(): Promise<void>;
  /** Resolves to the matching ones of the last 20,000 requests, in the order in which they reached the brokers. */
  requests(filter?: RequestFilter): Promise<ClusterRequest[]>;
  /**
   * Closes the connections of the clients with this id, or of all clients. They are free to reconnect. Rejects
   * if no client with this id is connected.
   */
  disconnect(clientId?: string): Promise<void>;
}

export function faultMethods(context: ClusterContext): FaultMethods {
  const { world } = context;
  const log = new RequestLog(context);
  return {
    injectFault: async (options) => {
      const action = injectFaultAction(options);
      checkPartition(action, world);
      context.act(action);
      const fault = world.requestFaults.at(-1)!;
      return {
        id: fault.id,
        hits: async () => fault.hits,
        remove: async () => context.act({ kind: "removeFault", fault: fault.id }),
      };
    },
    clearFaults: async () => context.act({ kind: "clearFaults" }),
    requests: async (filter = {}) => {
      const match = matchOf(filter);
      if (match.node !== undefined && world.processes[match.node - 1] === undefined) {
        const brokers = `n1 to n${world.processes.length}`;
        throw new RangeError(`requests(): there is no n${match.node}; the brokers are ${brokers}.`);
      }
      return log.list(match);
    },
    disconnect: async (clientId) => {
      if (clientId !== undefined) checkValue("disconnect()", "clientId", clientId, STRING);
      const ids = new Set(connectionsOf(clientId, world.connections).map(({ id }) => id));
      context.act({ kind: "disconnect", ...(clientId !== undefined && { clientId }) });
      await context.wait(() =>
        world.connections.some(({ id }) => ids.has(id)) ? "A connection is still open." : null,
      );
    },
  };
}

/** A topic that does not exist yet may still get any number of partitions. */
function checkPartition({ topic, partition }: RequestMatch, world: World): void {
  if (topic === undefined || partition === undefined) return;
  const count = mostUpToDateBroker(world.processes)?.metadata.topics.get(topic)?.partitionCount;
  if (count === undefined || partition < count) return;
  throw new RangeError(
    `injectFault(): topic "${topic}" has no partition ${partition}. Its last partition is ${count - 1}.`,
  );
}
