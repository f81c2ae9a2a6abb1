import type {
  ActionOf,
  ConsumerSettings,
  ConsumerTuning,
  ProducerSettings,
  WorldView,
} from "@chronik/core/view";
import { CLIENTS_MAX } from "@chronik/core/view/parts";
import type { NewClient, PageState } from "../../page.ts";

/** The settings of a consumer that its form can change. */
export type ConsumerChange = ConsumerTuning & Pick<ConsumerSettings, "groupProtocol">;

export const isProducer = (one: ProducerSettings | ConsumerSettings): one is ProducerSettings =>
  "acks" in one;

export const isRunning = (client: number, world: WorldView | null): boolean =>
  world?.clients.some(({ id }) => id === client) === true;

/** A group's simulated consumers, including those that are not running. */
export const consumersOf = (group: string, world: WorldView | null): ConsumerSettings[] =>
  (world?.clientSettings ?? []).flatMap((one) =>
    !isProducer(one) && one.group === group ? one : [],
  );

/** The consumer that the user has picked, or else the group's running ones, or else all of them. */
export function chosenConsumers(group: string, state: PageState): readonly ConsumerSettings[] {
  const all = consumersOf(group, state.world);
  const picked = all.filter(({ client }) => client === state.selectedClient);
  const running = all.filter(({ client }) => isRunning(client, state.world));
  return [picked, running].find(({ length }) => length > 0) ?? all;
}

/** The selected group, if it has simulated consumers, whose settings then replace the ring. */
export function tunedGroup({ selection, world, cutDraft }: PageState): string | null {
  if (selection?.kind !== "group" || cutDraft !== null) return null;
  return consumersOf(selection.group, world).length > 0 ? selection.group : null;
}

/** The fields with which one action reaches all of these clients. */
export function clientsField(
  all: readonly { readonly client: number }[],
): Pick<ActionOf<"stopClient">, "client" | "others"> {
  const [client, ...others] = all.map((one) => one.client);
  return { client: client!, ...(others.length > 0 && { others }) };
}

/** Stands for the instance id of a static member, until that member's number is known. */
export const STATIC = "instance";

const instanceOf = (client: number): string => `${STATIC}-c${client}`;

/** Changes a setting of some consumers in one step. Only the work of running ones needs no restart. */
export function changeAction(
  consumers: readonly ConsumerSettings[],
  change: ConsumerChange,
  world: WorldView | null,
): ActionOf<"setWork" | "restartClient"> {
  const clients = clientsField(consumers);
  if (change.workMs !== undefined && isRunning(clients.client, world))
    return { kind: "setWork", ...clients, workMs: change.workMs };
  // An action on several consumers gives each its own id.
  const own = change.instanceId && !clients.others && { instanceId: instanceOf(clients.client) };
  return { kind: "restartClient", ...clients, ...change, ...own };
}

/** Client 1 sends the user's own requests, so producers and consumers are numbered from 2. */
const CLIENT_MIN = 2;
const KEY_COUNT = 10;
const VALUE_BYTES = 16;

/** Numbers a new client. A stopped one keeps its number for a restart, while others are free. Null if none is left. */
export function startAction(
  wanted: NewClient,
  { world }: PageState,
): ActionOf<NewClient["kind"]> | null {
  const all = Array.from({ length: CLIENTS_MAX - CLIENT_MIN + 1 }, (_, at) => CLIENT_MIN + at);
  const free = all.filter((one) => !isRunning(one, world));
  const isUnused = (one: number): boolean =>
    world?.clientSettings?.some(({ client }) => client === one) !== true;
  const client = free.find(isUnused) ?? free[0];
  if (client === undefined) return null;
  if (wanted.kind === "startProducer")
    return { ...wanted, client, keyCount: KEY_COUNT, valueBytes: VALUE_BYTES };
  const isStatic = wanted.kind === "startConsumer" && wanted.instanceId != null;
  return { ...wanted, client, ...(isStatic && { instanceId: instanceOf(client) }) };
}

const GROUP_ONLY = ["groupProtocol", "commit", "instanceId", "maxPollIntervalMs"];

/** A consumer with these settings, less those that its lack of a group, or its protocol, rules out. */
export function newConsumer(settings: Omit<ConsumerSettings, "client">): NewClient {
  const hasSession = settings.group !== null && settings.groupProtocol !== "consumer";
  const omitted = [
    "client",
    ...(settings.group === null ? GROUP_ONLY : []),
    ...(hasSession ? [] : ["sessionTimeoutMs"]),
  ];
  const kept = Object.entries(settings).filter(([name]) => !omitted.includes(name));
  return { ...(Object.fromEntries(kept) as typeof settings), kind: "startConsumer" };
}
