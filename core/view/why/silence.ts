import type { Delivery } from "../../sim/index.ts";
import type { RichText } from "../model/text.ts";
import { nodeName, nodeNoun, say } from "../narration/richText.ts";
import { duration, type Ladder } from "./answer.ts";
import type { Blame, NodeFaultKind } from "./faults.ts";
import { type Handled, isRaft, type Past } from "./past.ts";

/** Messages that one node expects from another. */
export interface Expectation {
  readonly from: number;
  readonly to: number;
  /** For example "heartbeat". */
  readonly noun: string;
  readonly matches: (one: Delivery) => boolean;
  /** Matches the messages in the other direction without which `from` sends nothing. */
  readonly prompts?: (one: Delivery) => boolean;
  /** The faults that keep `from` from sending. */
  readonly stalls: readonly NodeFaultKind[];
}

/** The time since an expected message last arrived. */
export interface Silence {
  /** The last message that arrived; null if none has since the receiver began to wait. */
  readonly heard: Handled | null;
  readonly fromUs: number;
  readonly blame: Blame | null;
}

/** Finds a timeout's last reset, at or after `sinceUs`, and the fault that has prevented another. */
export function findSilence(past: Past, expected: Expectation, sinceUs: number): Silence {
  const last = past.handled(expected.from, expected.to, expected.matches).at(-1);
  const heard = last !== undefined && last.handledIn.atUs >= sinceUs ? last : null;
  const fromUs = heard?.handledIn.atUs ?? sinceUs;
  return { heard, fromUs, blame: blameSince(past, expected, fromUs) };
}

/** The fault that accounts for most of the time since `fromUs` in which expected messages were missing. */
export function blameSince(past: Past, expected: Expectation, fromUs: number): Blame | null {
  const { from, to, matches, prompts, stalls } = expected;
  const [sender, receiver] = [nodeName(from), nodeName(to)];
  const messages = [
    ...past.between(sender, receiver, matches),
    ...(prompts === undefined ? [] : past.between(receiver, sender, prompts)),
  ];
  return past.faults.blame(from, stalls, messages, fromUs, past.atUs);
}

/** Draws a silence with its last message and its fault. `role` describes why the silent node mattered. */
export function drawSilence(
  ladder: Ladder,
  past: Past,
  { from, noun }: Expectation,
  { heard, fromUs, blame }: Silence,
  role: RichText,
): void {
  ladder.message(heard, `last ${noun}`);
  const label = `no ${noun} for ${duration(past.atUs - fromUs)}`;
  ladder.span("silent", nodeName(from), fromUs, past.atUs, label);
  ladder.blame(blame, role);
}

/** A timer can expire although every message arrives, if the two clocks run at different rates. */
export function skewedClock(past: Past, waiting: number, sender: number): Blame | null {
  const fault = past.faultOn(waiting, "fastClock") ?? past.faultOn(sender, "slowClock");
  return fault && { fault, message: null };
}

/** The disk fault that has kept a node's Ready open, and so its later messages back, since `fromUs`. */
export function stalledWrite(past: Past, node: number, fromUs: number): Blame | null {
  const isWriting = (past.lastOn(node, "readyTaken")?.atUs ?? 0) >= fromUs - past.electionTimeoutUs;
  const fault = isWriting
    ? past.faults.onNode(node, ["fullDisk", "slowDisk"], fromUs, past.atUs)
    : null;
  return fault && { fault, message: null };
}

/** The responses with which a Raft follower keeps its leader in office and replication going. */
export function responses(group: number, follower: number, leader: number): Expectation {
  return {
    from: follower,
    to: leader,
    noun: "response",
    matches: isRaft(group, "MsgAppResp", "MsgHeartbeatResp"),
    prompts: isRaft(group, "MsgApp", "MsgHeartbeat"),
    stalls: ["down", "paused", "held"],
  };
}

/** A confirmation that a leader waits for. */
export interface Confirmation extends Expectation {
  /** The thing to confirm, such as "entry 13". */
  readonly subject: RichText;
  /** Matches the messages that bring it to `from`. */
  readonly carries: (one: Delivery) => boolean;
  /** Matches the messages that confirm it. */
  readonly confirms: (one: Delivery) => boolean;
}

/** Describes how far a missing confirmation had come, and draws the fault that held it up. */
export function missingConfirmation(
  ladder: Ladder,
  past: Past,
  awaited: Confirmation,
  sinceUs: number,
): RichText {
  const { from, to, subject, carries, confirms, stalls } = awaited;
  const { faults, atUs } = past;
  const isNew = ({ flight }: Delivery): boolean => flight.sentAtUs >= sinceUs;
  const sent = past.between(nodeName(to), nodeName(from), (one) => isNew(one) && carries(one));
  const isRejected = (one: Delivery): boolean =>
    past.isHandled(one) && one.decisions?.some(({ kind }) => kind === "appendRejected") === true;
  const received = sent.filter((one) => !isRejected(one)).find((one) => past.isHandled(one));
  const response = past.between(nodeName(from), nodeName(to), (one) => isNew(one) && confirms(one));
  const node = nodeNoun(from);
  ladder.message(received ?? sent.at(-1));
  const last = response.at(-1);
  if (last !== undefined) {
    ladder.message(last);
    const blame = past.blameFor(last);
    const fate = past.isLost(last)
      ? "was lost"
      : isInInbox(last, atUs)
        ? "is in the leader's inbox"
        : blame === null
          ? "is on its way"
          : "is held up";
    if (!past.isHandled(last)) return ladder.blamed(say`${node}'s confirmation ${fate}`, blame);
    return say`${node}'s confirmation has not been counted.`;
  }
  if (received !== undefined) {
    const kinds = [...stalls, "fullDisk", "slowDisk"] as const;
    const fault =
      faults.onNode(from, kinds, atUs) ??
      faults.onNode(from, ["down"], received.handledIn.atUs, atUs);
    const state = say`${node} has received ${subject} but not confirmed it`;
    if (fault !== null) return ladder.blamed(state, fault);
    return say`${node} has received ${subject}, and must sync it to disk before it confirms.`;
  }
  const attempt = sent.at(-1);
  if (attempt !== undefined && isRejected(attempt))
    return say`${node} rejected ${subject}, because its log does not match before it.`;
  const isMoving = attempt !== undefined && !past.isLost(attempt);
  if (isMoving && isInInbox(attempt, atUs)) return say`The append is in ${node}'s inbox.`;
  if (isMoving && past.blameFor(attempt) === null)
    return say`${node} is about to receive ${subject}.`;
  const blame =
    blameSince(past, awaited, sinceUs) ?? past.blameFor(attempt) ?? past.obstacle(to, from);
  return ladder.blamed(say`${node} has not received ${subject}`, blame);
}

const isInInbox = ({ flight }: Delivery, atUs: number): boolean =>
  flight.isInInbox === true && (flight.heldAtUs ?? Infinity) <= atUs;
