import { nodeId } from "../../../base/ids.ts";
import type { ActionWorld } from "../../../actions/action.ts";
import { refusalOf, takeAction } from "../../../actions/actions.ts";
import type { ActionBody } from "../../../actions/actions.ts";
import type { Endpoint } from "../endpoint.ts";
import { Network } from "../network.ts";
import type { Flight, NetworkEvent, Payload } from "../network.ts";
import { DEFAULT_RUN_OPTIONS } from "../../options/runOptions.ts";
import { Scheduler } from "../../../world/scheduler.ts";
import { createNetworkFaults } from "../networkFaults.ts";

const PAYLOAD: Payload = {
  kind: "request",
  correlationId: 1,
  request: { api: "brokerHeartbeat", brokerId: nodeId(1), incarnation: 0 },
  generation: 0,
};

const NODE_COUNT = 3;

interface Ended {
  readonly id: number;
  readonly outcome: "arrived" | "lost" | "cut" | "loss" | "dropped";
  readonly atUs: number;
}

/** A network of three brokers with its own scheduler, which logs the outcome of every message. */
export function testNetwork(seed = 1) {
  const scheduler = new Scheduler<NetworkEvent>();
  const options = DEFAULT_RUN_OPTIONS;
  const network = new Network(seed, options, (at, event) => scheduler.schedule(at, event), true);
  const log: Ended[] = [];
  const broken: number[] = [];
  const duplicates: Flight[] = [];
  const down = new Set<Endpoint>();
  const note = ({ id }: Flight, outcome: Ended["outcome"]): void =>
    void log.push({ id, outcome, atUs: scheduler.nowUs });
  const networkFaults = createNetworkFaults({
    seed,
    options,
    network,
    duplicated: (flight) => duplicates.push(flight),
    dropped: (flight) => note(flight, "dropped"),
    connectionBroke: (connection) => broken.push(connection),
  });
  const dispatch = ({ kind, flight }: NetworkEvent): void => {
    const outcome =
      kind === "middle"
        ? (network.passMiddle(flight, scheduler.nowUs) ?? "notNow")
        : network.arrive(flight, scheduler.nowUs, !down.has(flight.to));
    if (outcome !== "notNow") note(flight, outcome);
  };
  const [n1, n2, n3, c1] = [1, 2, 3]
    .map((id) => network.node(nodeId(id)))
    .concat(network.client(1));
  /** The subset of a world that network actions use. */
  const world = (): ActionWorld =>
    ({
      nowUs: scheduler.nowUs,
      processes: Array.from({ length: NODE_COUNT }),
      network,
      networkFaults,
    }) as unknown as ActionWorld;
  return {
    network,
    networkFaults,
    /** The finished messages, in order. */
    log,
    /** The connections broken by a dropped message. */
    broken,
    duplicates,
    /** Receivers that are down. */
    down,
    n1: n1!,
    n2: n2!,
    n3: n3!,
    c1: c1!,
    nowUs: () => scheduler.nowUs,
    send: (from: Endpoint, to: Endpoint, payload = PAYLOAD) =>
      network.send(from, to, payload, scheduler.nowUs),
    /** Sends a close notification, which is the smallest payload that a connection carries. */
    sendOn: (connection: number, from: Endpoint, to: Endpoint) =>
      network.send(from, to, { kind: "connectionClosed", client: 1, connection }, scheduler.nowUs),
    act: (action: ActionBody) => takeAction(action, world()),
    refusal: (action: ActionBody): string | null => refusalOf(action, world()),
    runUntil: (atUs: number): void => {
      while ((scheduler.nextAtUs() ?? Infinity) <= atUs) scheduler.takeNext().forEach(dispatch);
      scheduler.advanceTo(atUs);
    },
  };
}
