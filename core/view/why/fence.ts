import type { MetadataCommand } from "../../metadata/command.ts";
import {
  entryNoun,
  nodeName,
  nodeNoun,
  type RichText,
  say,
  seconds,
} from "../narration/richText.ts";
import { type Answer, because, Ladder } from "./answer.ts";
import { committedEntry, drawCommit } from "./entry.ts";
import type { Blame } from "./faults.ts";
import { type EventOf, isRaft, type Past } from "./past.ts";
import { drawSilence, type Expectation, findSilence, skewedClock } from "./silence.ts";

/** The description of a fence, and the fault behind it. */
export interface Fencing {
  readonly text: RichText;
  readonly blame: Blame | null;
}

/** The command that fenced a broker, if it is still fenced as far as `observer` knows. */
export function fenceOf(
  past: Past,
  observer: number,
  broker: number,
): EventOf<"commandApplied"> | null {
  const isAboutBroker = (command: MetadataCommand): boolean =>
    (command.kind === "fenceBroker" || command.kind === "unfenceBroker") && command.node === broker;
  const last = past.last(
    "commandApplied",
    ({ node, event }) =>
      node === observer && event.noOpReason === null && isAboutBroker(event.command),
  );
  return last?.event.command.kind === "fenceBroker" ? last : null;
}

/** Draws and describes why the controller fenced a broker. */
export function drawFence(
  ladder: Ladder,
  now: Past,
  fence: EventOf<"commandApplied"> | null,
  node: number,
  role: RichText,
): Fencing {
  if (fence === null) return { text: [], blame: null };
  const { index } = fence.event;
  const entry = committedEntry(now, index);
  // A broker that shuts down is fenced at its own request, and an earlier session is not the cause.
  const sinceId =
    now.last(
      "entryProposed",
      ({ id, event: { command } }) =>
        id < (entry?.id ?? 0) &&
        (command?.kind === "unfenceBroker" || command?.kind === "registerBroker") &&
        command.node === node,
    )?.id ?? 0;
  const ended = now.last(
    "brokerSessionEnded",
    (one) =>
      one.event.broker === node &&
      one.node === entry?.node &&
      one.id < entry.id &&
      one.id > sinceId,
  );
  drawCommit(ladder, now, index, say`It fenced ${nodeNoun(node)}.`, true);
  if (ended === null)
    return {
      text: say`The controller fenced ${nodeNoun(node)} in ${entryNoun(index)}.`,
      blame: null,
    };
  const { text, blame } = drawSessionEnd(ladder, now, ended, role);
  return { text: say`${text} and fenced it.`, blame };
}

/** Explains why the controller fenced a broker. */
export function explainFence(past: Past, fence: EventOf<"commandApplied">, node: number): Answer {
  const ladder = new Ladder(past);
  const { text } = drawFence(
    ladder,
    past,
    fence,
    node,
    say`${nodeNoun(node)}'s heartbeats stopped arriving.`,
  );
  return ladder.finish("fenced", `Why was ${nodeName(node)} fenced?`, text);
}

/** Explains why the controller ended a broker's session. */
export function explainSessionEnd(past: Past, ended: EventOf<"brokerSessionEnded">): Answer {
  const ladder = new Ladder(past);
  const { text } = drawSessionEnd(
    ladder,
    past,
    ended,
    say`${nodeNoun(ended.event.broker)}'s heartbeats stopped arriving.`,
  );
  return ladder.finish(
    "fenced",
    `Why did ${nodeName(ended.event.broker)}'s session expire?`,
    say`${text}.`,
  );
}

/** The returned text has no final period. */
function drawSessionEnd(
  ladder: Ladder,
  now: Past,
  ended: EventOf<"brokerSessionEnded">,
  role: RichText,
): Fencing {
  const past = now.before(ended);
  const { broker } = ended.event;
  const [n, controller] = [nodeNoun(broker), nodeNoun(ended.node)];
  const expected: Expectation = {
    from: broker,
    to: ended.node,
    noun: "heartbeat",
    matches: ({ flight: { payload } }) =>
      payload.kind === "request" && payload.request.api === "brokerHeartbeat",
    // A broker sends its heartbeats to the Raft leader that it has heard from.
    prompts: isRaft(0, "MsgHeartbeat", "MsgApp"),
    stalls: ["down", "paused", "fullDisk"],
  };
  const elected = past.role(ended.node);
  const silence = findSilence(past, expected, elected?.atUs ?? 0);
  const blame = silence.blame ?? skewedClock(past, ended.node, broker);
  drawSilence(ladder, past, expected, { ...silence, blame }, role);
  if (silence.heard === null && elected !== null) {
    ladder.election(elected, say`A new controller gives every broker a full session timeout.`);
  }
  const timeout = `broker.session.timeout.ms=${Math.round(past.world.options.brokerSessionTimeoutUs / 1_000)}`;
  ladder.event(
    ended,
    say`${n}'s broker session expired.`,
    say`${controller} got no heartbeat from it within ${timeout}.`,
    { kind: "timeout" },
  );
  const text = say`No heartbeat arrived from ${n}${silence.blame === null ? " in time" : ""}${because(blame)}. At ${seconds(ended.atUs)}, the controller ${controller} ended its session`;
  return { text, blame };
}
