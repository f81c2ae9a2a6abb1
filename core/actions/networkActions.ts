import { boolean, integer, optional, validationError, withRule } from "../base/field.ts";
import type { Field } from "../base/field.ts";
import { linkNoun, milliseconds, say } from "../base/richText.ts";
import type { LinkChange, LinkFault, NetworkSettings } from "../machines/network/linkFaults.ts";
import { messageField, messageId, selectorText } from "../machines/network/messageSelector.ts";
import type { MessageSelector } from "../machines/network/messageSelector.ts";
import type { Flight } from "../machines/network/network.ts";
import { label } from "./action.ts";
import type { ActionTable, ActionTarget, ActionText, ActionWorld } from "./action.ts";
import { latencyUs, namesAre, node, nodes } from "./fields.ts";

/** Actions on the network and on individual messages. */

/** Isolates these nodes from the other brokers in both directions. Clients can still reach them. */
export interface CutAction {
  readonly kind: "cut";
  readonly nodes: readonly number[];
}

const cut: ActionTable<CutAction> = {
  fields: { nodes },
  check: ({ nodes }, { processes, networkFaults }) => {
    if (new Set(nodes).size !== nodes.length)
      return "A network partition cannot list the same node twice.";
    if (nodes.length === 0 || nodes.length === processes.length) {
      return "A network partition needs brokers on both sides.";
    }
    const isUnchanged = networkFaults.cuts.some(
      (cut) => cut.nodes.length === nodes.length && cut.nodes.every((node) => nodes.includes(node)),
    );
    return isUnchanged ? `${namesAre(nodes)} already isolated.` : null;
  },
  take: ({ nodes }, { networkFaults, nowUs }) => networkFaults.cut(nodes, nowUs),
  describe: (_, { name }) => ({
    did: say`isolated ${name}`,
    effect: say`${name} isolated`,
    fault: "cut",
    note: "No messages between nodes cross the network partition; clients can still reach both sides.",
    tone: "bad",
    isMarked: true,
  }),
  command: label("Isolate"),
};

/** Removes these nodes from every network partition. Without `nodes`, heals all network partitions. */
export interface HealAction {
  readonly kind: "heal";
  readonly nodes?: readonly number[];
}

const heal: ActionTable<HealAction> = {
  fields: { nodes: optional(nodes) },
  check: ({ nodes }, { networkFaults: { cuts } }) => {
    if (cuts.length === 0) return "There is no network partition to heal.";
    if (nodes === undefined) return null;
    const isAnyCut = cuts.some((cut) => cut.nodes.some((node) => nodes.includes(node)));
    return isAnyCut ? null : `${namesAre(nodes)} not isolated.`;
  },
  take: ({ nodes }, { networkFaults, nowUs }) => networkFaults.heal(nodes ?? null, nowUs),
  describe: ({ nodes }, { name }) => ({
    did: nodes === undefined ? "healed all network partitions" : say`reconnected ${name}`,
    effect: nodes === undefined ? "network healed" : say`${name} reconnected`,
    note: "Messages that were already lost stay lost.",
    tone: "ok",
    isMarked: true,
  }),
  command: (action, nodes) =>
    action.nodes === undefined
      ? { name: "Heal all network partitions" }
      : label("Reconnect")(action, nodes),
};

const lossPercent: Field<number> = withRule(
  integer(0, 100),
  (min, max) => `The loss rate must be an integer from ${min} to ${max} percent.`,
);

/** Sets the fault of a link between brokers. */
export interface SetLinkAction extends LinkChange {
  readonly kind: "setLink";
}

const setLink: ActionTable<SetLinkAction> = {
  fields: {
    from: node,
    to: node,
    bothWays: boolean,
    isCut: boolean,
    lossPercent,
    extraLatencyUs: withRule(
      latencyUs(0),
      (_, max) => `A link's extra latency must be between 0 and ${seconds(max)}.`,
    ),
  },
  words: ["from", "to"],
  defaults: { bothWays: false, isCut: false, lossPercent: 0, extraLatencyUs: 0 },
  isTraced: true,
  check: (action, { networkFaults: { links } }) => {
    const { from, to, bothWays } = action;
    if (from === to) return `A link needs two different brokers, but both ends are n${from}.`;
    const isUnchanged = hasSettings(action, linkFault(links, from, to));
    if (!isUnchanged || (bothWays && !hasSettings(action, linkFault(links, to, from)))) return null;
    return `The link from n${from} to n${to} already has these settings.`;
  },
  take: (action, { networkFaults, nowUs }) => networkFaults.setLink(action, nowUs),
  describe: describeLink,
};

function describeLink(action: SetLinkAction): ActionText {
  const { from, to, bothWays, isCut, lossPercent, extraLatencyUs } = action;
  const link = say`the link ${linkNoun(from, to, bothWays)}`;
  const ends = `n${from} ${bothWays ? "↔" : "→"} n${to}`;
  const fault = "link fault";
  if (isCut) {
    const note = bothWays
      ? "The link carries no messages in either direction."
      : "This cut does not affect the other direction.";
    return {
      did: say`cut ${link}`,
      effect: `${ends} cut`,
      fault,
      note,
      tone: "bad",
      isMarked: true,
    };
  }
  const extra = milliseconds(extraLatencyUs);
  if (lossPercent > 0) {
    const did = say`made ${link} drop ${lossPercent}% of messages`;
    const note =
      extraLatencyUs > 0
        ? `The rest take ${extra} longer.`
        : "Nodes resend lost messages as needed.";
    return { did, effect: `${lossPercent}% loss on ${ends}`, fault, note };
  }
  if (extraLatencyUs > 0) {
    const note = "Every round trip over it is slower.";
    return { did: say`added ${extra} to ${link}`, effect: `${ends} slowed down`, fault, note };
  }
  const note = "Messages that were already lost stay lost.";
  return { did: say`restored ${link}`, effect: `${ends} restored`, note, tone: "ok" };
}

function linkFault(links: readonly LinkFault[], from: number, to: number): LinkFault | null {
  return links.find((link) => link.from === from && link.to === to) ?? null;
}

function hasSettings(action: SetLinkAction, fault: LinkFault | null): boolean {
  return (
    action.isCut === (fault?.isCut ?? false) &&
    action.lossPercent === (fault?.lossPercent ?? 0) &&
    action.extraLatencyUs === (fault?.extraLatencyUs ?? 0)
  );
}

const networkLatencyUs: Field<number> = withRule(
  latencyUs(2),
  (min, max) => `The latency must be between ${min} microseconds and ${seconds(max)}.`,
);

/** Sets the latency and loss rate of all links between brokers. */
export interface SetNetworkAction extends NetworkSettings {
  readonly kind: "setNetwork";
}

const setNetwork: ActionTable<SetNetworkAction> = {
  fields: { latencyMinUs: networkLatencyUs, latencyMaxUs: networkLatencyUs, lossPercent },
  words: [],
  defaults: { lossPercent: 0 },
  isTraced: true,
  check: ({ latencyMinUs, latencyMaxUs, lossPercent }, { networkFaults: { settings } }) => {
    if (latencyMinUs > latencyMaxUs) return "The minimum latency must not exceed the maximum.";
    const isSame =
      settings.latencyMinUs === latencyMinUs &&
      settings.latencyMaxUs === latencyMaxUs &&
      settings.lossPercent === lossPercent;
    return isSame ? "The network already has these settings." : null;
  },
  take: (action, { networkFaults, nowUs }) => networkFaults.setNetwork(action, nowUs),
  describe: ({ latencyMinUs, latencyMaxUs, lossPercent }) => {
    const latency = [...new Set([latencyMinUs, latencyMaxUs])].map(milliseconds).join(" to ");
    const did = `gave messages between nodes a latency of ${latency}`;
    const note = "This changes all links; messages in flight keep their latency.";
    if (lossPercent === 0) return { did, effect: `latency of ${latency}`, note };
    const effect = `${lossPercent}% message loss`;
    return {
      did: `${did} and a loss rate of ${lossPercent}%`,
      effect,
      fault: "message loss",
      note,
    };
  },
};

/** An action on one in-flight message. */
export interface MessageAction<Kind extends string> {
  readonly kind: Kind;
  /** A selector, or the message's ID. The page and the test cluster record a selector. */
  readonly message: number | MessageSelector;
}

const idOf = ({ message }: MessageAction<string>, { network }: ActionWorld): number =>
  messageId(message, network.inFlight);

const dropMessage: ActionTable<MessageAction<"dropMessage">> = {
  fields: { message: messageField },
  isTraced: true,
  check: (action, { network }) =>
    mustBeInFlight(action.message, network, ({ payload }) =>
      payload.kind === "connectionClosed"
        ? "A connection close cannot be dropped, because the other end always detects it."
        : null,
    ),
  take: (action, world) => world.networkFaults.drop(idOf(action, world), world.nowUs),
  describe: (_, { name, isBetweenBrokers }) => ({
    did: say`dropped the ${name}`,
    effect: say`${name} dropped`,
    fault: "dropped message",
    note: isBetweenBrokers
      ? "It never arrives; nodes resend lost messages as needed."
      : "This closes the connection, because TCP cannot skip a message.",
    tone: "bad",
  }),
  command: label("Drop"),
};

/** Holds a message until it is released. */
const holdMessage: ActionTable<MessageAction<"holdMessage">> = {
  fields: { message: messageField },
  isTraced: true,
  check: ({ message }, { network }) =>
    mustMove(message, network, ({ id, heldAtUs }) =>
      heldAtUs === null ? null : `Message ${id} is already held.`,
    ),
  take: (action, world) => world.networkFaults.hold(idOf(action, world), world.nowUs),
  describe: (_, { name }) => ({
    did: say`held the ${name}`,
    effect: say`${name} held`,
    fault: "held message",
    note: "A held message waits until it is released.",
  }),
  command: label("Hold"),
};

const releaseMessage: ActionTable<MessageAction<"releaseMessage">> = {
  fields: { message: messageField },
  isTraced: true,
  check: ({ message }, { network }) =>
    mustMove(message, network, ({ id, heldAtUs }) =>
      heldAtUs === null ? `Message ${id} is not held.` : null,
    ),
  take: (action, world) => world.networkFaults.release(idOf(action, world), world.nowUs),
  describe: (_, target) => ({
    did: say`released the ${target.name}`,
    effect: say`${target.name} released`,
    note: orderingNote(target),
  }),
  command: label("Release"),
};

/** Delivers a message between brokers now, whether it is moving or held. */
const deliverMessage: ActionTable<MessageAction<"deliverMessage">> = {
  fields: { message: messageField },
  isTraced: true,
  check: (action, { network }) =>
    mustBeInFlight(action.message, network, ({ from, to }) =>
      from.kind === "node" && to.kind === "node"
        ? null
        : "Only messages between brokers can be delivered early. Client connections keep their order.",
    ),
  take: (action, world) => world.deliver(world.network.flight(idOf(action, world))!),
  describe: (_, { name }) => ({
    did: say`delivered the ${name}`,
    effect: say`${name} delivered`,
    note: "A delivered message overtakes any that are on their way.",
    isMinor: true,
  }),
  command: label("Deliver"),
};

/**
 * Sends a second copy of a message. Only inter-broker messages can be duplicated, because client connections
 * deliver exactly once.
 */
const duplicateMessage: ActionTable<MessageAction<"duplicateMessage">> = {
  fields: { message: messageField },
  isTraced: true,
  check: (action, { network }) =>
    mustBeInFlight(action.message, network, ({ from, to }) =>
      from.kind === "node" && to.kind === "node"
        ? null
        : "Only messages between brokers can be duplicated. Client connections deliver exactly once.",
    ),
  take: (action, world) => world.networkFaults.duplicate(idOf(action, world), world.nowUs),
  describe: (_, { name }) => ({
    did: say`duplicated the ${name}`,
    effect: say`${name} duplicated`,
    note: "A second copy of a message must have no effect.",
    tone: "warn",
  }),
  command: label("Duplicate"),
};

/** Delays a message by `byUs`. */
export interface DelayMessageAction extends MessageAction<"delayMessage"> {
  readonly byUs: number;
}

const delayMessage: ActionTable<DelayMessageAction> = {
  fields: {
    message: messageField,
    byUs: withRule(
      latencyUs(1),
      (min, max) => `The delay must be between ${min} microsecond and ${seconds(max)}.`,
    ),
  },
  isTraced: true,
  check: (action, { network }) => mustMove(action.message, network, () => null),
  take: (action, world) => world.networkFaults.delay(idOf(action, world), action.byUs, world.nowUs),
  describe: ({ byUs }, target) => ({
    did: say`delayed the ${target.name} by ${milliseconds(byUs)}`,
    effect: say`${target.name} delayed`,
    fault: "delayed message",
    note: orderingNote(target),
  }),
  command: ({ byUs }, message) => {
    const short = `Delay by ${byUs % 1_000_000 === 0 ? `${byUs / 1_000_000} s` : milliseconds(byUs)}`;
    return { name: `${short}: ${message}`, short };
  },
};

const orderingNote = ({ isBetweenBrokers }: ActionTarget): string =>
  isBetweenBrokers
    ? "Later messages may overtake it."
    : "Later messages on the same connection wait behind it.";

/** Rejects an action on a message that is not in flight, and otherwise defers to `check`. */
function mustBeInFlight(
  message: number | MessageSelector,
  network: ActionWorld["network"],
  check: (flight: Flight) => string | null,
): string | null {
  if (typeof message === "object") {
    const error = validationError(messageField, message, "message");
    if (error !== null) return `${error}.`;
    const flight = network.flight(messageId(message, network.inFlight));
    return flight === null ? `No matching ${selectorText(message)} is in flight.` : check(flight);
  }
  if (!Number.isInteger(message) || message < 1 || message > network.sentCount) {
    return `There is no message ${message}.`;
  }
  const flight = network.flight(message);
  return flight === null ? `Message ${message} is no longer in flight.` : check(flight);
}

function mustMove(
  message: number | MessageSelector,
  network: ActionWorld["network"],
  check: (flight: Flight) => string | null,
): string | null {
  return mustBeInFlight(message, network, (flight) =>
    flight.isWaiting
      ? `Message ${flight.id} is waiting behind an earlier message on its connection.`
      : check(flight),
  );
}

const seconds = (us: number): string => `${us / 1_000_000} seconds`;

export const networkActions = {
  cut,
  heal,
  setLink,
  setNetwork,
  dropMessage,
  holdMessage,
  releaseMessage,
  deliverMessage,
  duplicateMessage,
  delayMessage,
};
