import { RELEASE } from "../run/release.ts";
import { changedOptions, STORED_DEFAULTS } from "../run/runText.ts";
import type { NodeRun } from "./nodeRun.ts";
import type { Message, NodeStep } from "./recording.ts";
import type { MessageBody } from "../machines/network/network.ts";
import type { Exchange } from "./protocol.ts";

export const NODE_RUN_FORMAT = "chronik-node-run";

export interface MessageLine extends Pick<
  Message,
  "id" | "sentAtUs" | "arrivesAtUs" | "lostAtUs" | "heldAtUs" | "movesFromUs" | "movesFromFraction"
> {
  readonly from: string;
  readonly to: string;
  readonly body: MessageBody;
  /** The message of which this is a duplicate. */
  readonly original: number | null;
}

/** Refers to messages by their numbers. */
export interface StepLine extends Exchange, Pick<NodeStep, "atUs" | "doneAtUs" | "timer"> {
  readonly cause: number | null;
  readonly sent: readonly number[];
}

/** JSON Lines, with the tape last, so that the header's number of steps reveals a truncated file. */
export function formatNodeRun(nodeRun: NodeRun): string {
  const { run, verdict, isShrunk, tape, journal, messages } = nodeRun;
  const options = changedOptions(run.options, STORED_DEFAULTS);
  const header = { format: NODE_RUN_FORMAT, version: 2, release: RELEASE, seed: run.seed, options };
  const lines = [
    { ...header, verdict, isShrunk, viewAtUs: verdict.atUs, steps: tape.length },
    ...run.actions,
    ...nodeRun.conditions,
    ...nodeRun.clientEvents,
    ...messages.map((message) => messageLine(message, messages)),
    ...nodeRun.legs,
    tape[0],
    ...journal.map(stepLine),
  ];
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

function messageLine(message: Message, all: readonly Message[]): MessageLine {
  const {
    id,
    from,
    to,
    payload,
    sentAtUs,
    arrivesAtUs,
    lostAtUs,
    heldAtUs,
    movesFromUs,
    movesFromFraction,
  } = message;
  const original = message.isDuplicate ? all.find((each) => each.payload === payload)!.id : null;
  const times = { sentAtUs, arrivesAtUs, lostAtUs, heldAtUs, movesFromUs, movesFromFraction };
  return { id, from: from.name, to: to.name, body: payload.body, original, ...times };
}

function stepLine({ exchange, atUs, doneAtUs, timer, cause, sent }: NodeStep): StepLine {
  return {
    ...exchange,
    atUs,
    doneAtUs,
    timer,
    cause: cause?.id ?? null,
    sent: sent.map(({ id }) => id),
  };
}
