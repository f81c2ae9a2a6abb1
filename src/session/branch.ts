import { formatSeconds } from "@chronik/core/base";
import type { Action, Run } from "@chronik/core/sim";
import type { RunView } from "@chronik/core/view";
import type { Keyframes } from "./keyframes.ts";
import type { OtherBranch, SkippedAction } from "./protocol.ts";

/** One history of a run. Branches with a common prefix share its action objects. */
export interface Branch {
  /** "A", "B", ... */
  readonly name: string;
  readonly run: Run;
  /** The latest simulated time on this branch or, for a live run, the cluster's current time. */
  readonly endUs: number;
  /**
   * Whether the run continues in a live cluster. Acting locally or running past `endUs` would diverge from
   * it.
   */
  readonly isLive: boolean;
  /** The timeline simulated so far; null until the branch is first shown. */
  readonly time: RunView | null;
  /** The end of `time`. */
  readonly timeEndUs: number;
  /** The parent branch, if an action forked this one, and the number of actions they share. */
  readonly parent: { readonly name: string; readonly sharedActions: number } | null;
  /** Added while the branch is simulated. */
  readonly keyframes: Keyframes;
  /** Why the world rejected each action that it skipped. Added while the branch is simulated. */
  readonly skipped: Map<Action, string>;
}

/** The skipped actions of a branch that come before a fork with these actions diverges from it. */
export function inheritedSkips(
  { run, skipped }: Branch,
  actions: readonly Action[],
): Branch["skipped"] {
  const end = actions.findIndex((action, at) => action !== run.actions[at]);
  const shared = new Set(end === -1 ? actions : actions.slice(0, end));
  return new Map([...skipped].filter(([action]) => shared.has(action)));
}

export function listSkipped({ run, skipped }: Branch): readonly SkippedAction[] {
  return run.actions.flatMap((action, index) => {
    const reason = skipped.get(action);
    return reason === undefined ? [] : { index, atUs: action.atUs, reason };
  });
}

/**
 * The actions of a branch that diverges after `applied`. The initial topics count as setup, so they are still
 * created after an earlier fork, unless the user has already created a topic.
 */
export function divergedActions(
  applied: readonly Action[],
  before: readonly Action[],
): readonly Action[] {
  const first = before.find(isTopic);
  if (applied.some(isTopic)) return applied;
  return [...applied, ...before.filter((one) => isTopic(one) && one.atUs === first?.atUs)];
}

const isTopic = ({ kind }: Action): boolean => kind === "createTopic";

/** "A" to "Z", then "A1", "B1", ... */
export function branchName(position: number): string {
  const round = Math.floor(position / 26);
  return String.fromCharCode(65 + (position % 26)) + (round === 0 ? "" : String(round));
}

/** Describes another branch relative to the current one. */
export function describeOther(current: Branch, other: Branch): OtherBranch {
  return {
    name: other.name,
    forkedAtUs: divergedAtUs(current, other),
    endUs: other.endUs,
    label: `Branch ${other.name}, up to ${formatSeconds(other.endUs)}`,
  };
}

/** The time of the first action that only one of the two branches has. */
function divergedAtUs(one: Branch, other: Branch): number {
  const actions = one.run.actions;
  const others = other.run.actions;
  const at = actions.findIndex((action, index) => action !== others[index]);
  const first = at === -1 ? actions.length : at;
  const timeOf = (action: Action | undefined): number => action?.atUs ?? Number.POSITIVE_INFINITY;
  return Math.min(timeOf(actions[first]), timeOf(others[first]), Math.max(one.endUs, other.endUs));
}
