/** Compatibility with releases that assembled a world from separately loaded parts. */
import type { NodeId } from "../base/ids.ts";
import { createAdmin } from "../broker/deprecated.ts";
import type { CreateAdmin } from "../broker/deprecated.ts";
import { serve } from "../broker/index.ts";
import type { BrokerConfig, SegmentIndexes, Serve } from "../broker/index.ts";
import { decodeResponse } from "../wire/index.ts";
import type { ActionWorld } from "./actions/action.ts";
import { refusalOf, takeAction, traceAction } from "./actions/actions.ts";
import type { Action, ActionBody, ActionOf } from "./actions/actions.ts";
import type { clientActions } from "./actions/clientActions.ts";
import type { networkActions } from "./actions/networkActions.ts";
import { BrokerRules } from "./checkers/brokerRules.ts";
import { createClients, createProgram } from "./client/clients.ts";
import type { CreateProgram } from "./client/clients.ts";
import type {
  ClientSide,
  ClientWorld,
  Guests,
  GuestsWorld,
  SocketAnswer,
} from "./client/clientSide.ts";
import { ExternalClients } from "./client/externalClients.ts";
import type { DiskProbe } from "./disk/diskFaults.ts";
import { SharedBytes } from "./disk/sharedBytes.ts";
import type { Sharing } from "./disk/sharedBytes.ts";
import { createNetworkFaults } from "./network/networkFaults.ts";
import type { FaultyNetworkHost, NetworkFaults } from "./network/networkFaults.ts";
import type { Process } from "./node/process.ts";
import { brokerSettings } from "./run/brokerSettings.ts";
import type { Run } from "./run/run.ts";
import { DEFAULT_RUN_OPTIONS } from "./run/runOptions.ts";
import type { RunOptions } from "./run/runOptions.ts";
import type { Trace } from "./world/trace.ts";

/** @deprecated `new World(run, hooks)` is complete without parts. */
export interface WorldParts {
  readonly serve: Serve;
  /** Used only with `RunOptions.indexSegments`. */
  readonly segmentIndexes?: SegmentIndexes;
  readonly shippedConfigOf?: (options: RunOptions) => Partial<BrokerConfig>;
  readonly createClients: (
    world: ClientWorld,
    createGuests?: (world: GuestsWorld) => Guests,
  ) => ClientSide;
  readonly createBrokerRules: () => BrokerRules;
  readonly createSharedBytes: () => Sharing;
  readonly createNetworkFaults: (world: FaultyNetworkHost) => NetworkFaults;
  readonly refusalOf: (action: ActionBody, world: ActionWorld, isValid?: boolean) => string | null;
  readonly traceAction: (action: Action, trace: Trace) => void;
  readonly takeAction: (action: ActionBody, world: ActionWorld) => void;
}

/** @deprecated Every world has admin commands, producers and consumers. */
export interface LaterParts {
  readonly createAdmin: CreateAdmin;
  readonly createProgram: CreateProgram;
}

/** @deprecated Every world has admin commands, producers and consumers. */
export const laterParts: LaterParts = { createAdmin, createProgram };

/** @deprecated No action needs further code to be loaded. */
export const needsLaterParts = ({ kind }: Pick<Action, "kind">): boolean =>
  /^(addNode|admin|deleteTopic|removeNode|repair|startProducer|startConsumer)$/.test(kind);

/** @deprecated `new World(run, hooks)` is complete without parts. */
export const worldPartsWith = (later: LaterParts): WorldParts => ({
  serve,
  createClients: (world, createGuests) => createClients(world, createGuests, later.createProgram),
  createBrokerRules: () => new BrokerRules(),
  createSharedBytes: () => new SharedBytes(),
  createNetworkFaults,
  refusalOf,
  traceAction,
  takeAction,
});

/** @deprecated `new World(run, hooks)` is complete without parts. */
export const worldParts: CompatibleWorldParts = /* @__PURE__ */ withDeprecatedMembers(
  /* @__PURE__ */ worldPartsWith(laterParts),
);

/** @deprecated Use the hooks `onSocketAnswer` and `decodeBase64`. */
export function withGuests(
  parts: WorldParts,
  answered?: (answer: SocketAnswer) => void,
  decode?: (text: string) => Uint8Array,
): WorldParts {
  const createGuests = (host: GuestsWorld): Guests => new ExternalClients(host, answered, decode);
  return { ...parts, createClients: (world) => parts.createClients(world, createGuests) };
}

/** @deprecated `new World(run, hooks)` is complete without parts. */
export const withShippedConfig = (parts: WorldParts): WorldParts => ({
  ...parts,
  shippedConfigOf: (options) => brokerSettings(options),
});

/** @deprecated Every world has the codecs, so there is no need to pass them. */
export function needsCodecs({ options }: Pick<Run, "options">): boolean {
  return options.advertisedAddresses !== undefined;
}

/** @deprecated Use `decodeResponse` from `@chronik/core/wire`. */
export const decodeRecordResponse: typeof decodeResponse = decodeResponse;

/** The network faults that are in effect, as earlier releases exposed them. */
export type NetworkState = Pick<NetworkFaults, "cuts" | "links" | "settings">;

/** @deprecated Use the methods of `NetworkFaults`. */
export interface Tampering extends NetworkState {
  take(action: ActionOf<keyof typeof networkActions>, nowUs: number): void;
}

/** The names that members of `ClientSide` had in earlier releases. */
export interface DeprecatedClientSide {
  /** @deprecated Use `invoke`, `startProducer`, `startConsumer` or `stop`. */
  take(action: ActionOf<keyof typeof clientActions>): void;
  /** @deprecated Use `requestAddNode`. */
  letIn: ClientSide["requestAddNode"];
  /** @deprecated Use `receive`. */
  arrive: ClientSide["receive"];
  /** @deprecated Use `refused`. */
  lost: ClientSide["refused"];
  /** @deprecated Use `connectionBroke`. */
  broke: ClientSide["connectionBroke"];
  /** @deprecated Use `handleOutput`. */
  carryOut: ClientSide["handleOutput"];
  /** @deprecated Use `brokerEnded`. */
  died: ClientSide["brokerEnded"];
}

/** @deprecated Use `World.act`, which returns the reason for a rejection. */
export interface Situation extends Pick<ClientSide, "repairing" | "isRunning"> {
  readonly processes: readonly Process[];
  readonly network: NetworkState & Pick<ActionWorld["network"], "sentCount" | "flight">;
  readonly topics: ReadonlyMap<string, number>;
  readonly disk: (node: NodeId) => DiskProbe;
}

export interface CompatibleWorldParts extends WorldParts {
  /** @deprecated Use `createNetworkFaults`. */
  readonly createTampering: (world: FaultyNetworkHost) => Tampering;
  readonly createClients: (
    ...parameters: Parameters<WorldParts["createClients"]>
  ) => ClientSide & DeprecatedClientSide;
  readonly refusalOf: (
    action: ActionBody,
    world: ActionWorld | Situation,
    isValid?: boolean,
  ) => string | null;
}

function withDeprecatedMembers(parts: WorldParts): CompatibleWorldParts {
  return {
    ...parts,
    createTampering,
    // Reads `this`, so that a world uses the `createTampering` that a caller has put into a copy of the parts.
    createNetworkFaults(this: Partial<CompatibleWorldParts> | undefined, world) {
      const create = this?.createTampering ?? createTampering;
      return create === createTampering ? createNetworkFaults(world) : faultsOf(create(world));
    },
    createClients: (...parameters) => withOldNames(parts.createClients(...parameters)),
    refusalOf: (action, world, isValid) =>
      parts.refusalOf(action, "clients" in world ? world : actionWorldOf(world), isValid),
  };
}

function createTampering(world: FaultyNetworkHost): Tampering {
  const networkFaults = createNetworkFaults(world);
  const take: Tampering["take"] = (action, nowUs) =>
    takeAction(action, { networkFaults, nowUs } as ActionWorld);
  return Object.assign(networkFaults, { take });
}

function faultsOf(tampering: Tampering): NetworkFaults {
  return {
    get cuts() {
      return tampering.cuts;
    },
    get links() {
      return tampering.links;
    },
    get settings() {
      return tampering.settings;
    },
    cut: (nodes, nowUs) => tampering.take({ kind: "cut", nodes }, nowUs),
    heal: (nodes, nowUs) => tampering.take({ kind: "heal", ...(nodes && { nodes }) }, nowUs),
    setLink: (change, nowUs) => tampering.take({ ...change, kind: "setLink" }, nowUs),
    setNetwork: (settings, nowUs) => tampering.take({ ...settings, kind: "setNetwork" }, nowUs),
    drop: (message, nowUs) => tampering.take({ kind: "dropMessage", message }, nowUs),
    hold: (message, nowUs) => tampering.take({ kind: "holdMessage", message }, nowUs),
    release: (message, nowUs) => tampering.take({ kind: "releaseMessage", message }, nowUs),
    duplicate: (message, nowUs) => tampering.take({ kind: "duplicateMessage", message }, nowUs),
    delay: (message, byUs, nowUs) => tampering.take({ kind: "delayMessage", message, byUs }, nowUs),
  };
}

function withOldNames(clients: ClientSide): ClientSide & DeprecatedClientSide {
  const deprecated: DeprecatedClientSide = {
    take: (action) => takeAction(action, { clients, topics: new Map() } as ActionWorld),
    letIn: (node, address) => clients.requestAddNode(node, address),
    arrive: (payload) => clients.receive(payload),
    lost: (payload, backUs) => clients.refused(payload, backUs),
    broke: (connection) => clients.connectionBroke(connection),
    carryOut: (node, output) => clients.handleOutput(node, output),
    died: (node, incarnation) => clients.brokerEnded(node, incarnation),
  };
  return Object.assign(clients, deprecated);
}

/** Provides only the members that `refusalOf` reads. */
function actionWorldOf(situation: Situation): ActionWorld {
  const { network, topics, repairing, isRunning } = situation;
  const processes = situation.processes.map(
    (process) =>
      new Proxy(process, {
        get: (_, key) =>
          key === "disk" ? situation.disk(process.node) : process[key as keyof Process],
      }),
  );
  const clients = { repairing, isRunning, guests: null };
  const world = { nowUs: 0, options: DEFAULT_RUN_OPTIONS, processes, clients, topics, network };
  return { ...world, networkFaults: network } as unknown as ActionWorld;
}
