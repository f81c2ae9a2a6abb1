import { nodeName } from "../base/format.ts";
import { plainText, say } from "../base/richText.ts";
import { actionDescription } from "../actions/actions.ts";
import type { Verdict } from "../explore/verdict.ts";
import type { Diagnosis } from "./figure2.ts";
import { excerpt } from "./json.ts";
import type { ProgramAction, ProgramRun } from "./programRun.ts";
import type { Output } from "./protocol.ts";
import type { Recording } from "./recording.ts";

/** A failed run of a program. */
export interface NodeRun extends Recording {
  readonly run: ProgramRun;
  readonly verdict: NodeVerdict;
  readonly isShrunk: boolean;
}

export interface NodeVerdict extends Verdict, Diagnosis {
  readonly stall?: Stall;
  /** The assumptions that the run broke, and that a program may be entitled to. */
  readonly notes?: readonly string[];
}

/** The node that made no progress, and the exchange that repeated, or else the last message that it received. */
export interface Stall {
  readonly node: string;
  readonly text: string;
  readonly count: number;
  readonly sinceUs: number;
  /** The first of the requests, and its response if it had one. */
  readonly messages: readonly (Output & { readonly id: number })[];
}

/** A short description, such as "n2 lost power". */
export function describeNodeAction(action: ProgramAction, { messages }: Recording): string {
  if (action.kind === "call") {
    const node = nodeName(action.node);
    if (action.method === "expire") return "a client timed out";
    if (action.method !== "finish") return `${action.method} of ${action.key} sent to ${node}`;
    if (action.node > 0) return `all faults ended, but ${node} is unreachable`;
    return "no faults from here on";
  }
  const flight = "message" in action && messages.find(({ id }) => id === action.message);
  if (!flight) return plainText(actionDescription(action).effect);
  const { payload, from, to } = flight;
  const name = say`${excerpt(payload.body.type)} from ${from.name} to ${to.name}`;
  return plainText(actionDescription(action, { name }).effect);
}
