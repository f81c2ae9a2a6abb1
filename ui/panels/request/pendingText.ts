import { formatList } from "@chronik/core/base";
import type { PartitionView, PendingView, RequestView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";

/** The leader's state for a pending produce request, or null. */
export function pendingOf({ world }: PageState, request: RequestView): PendingView | null {
  if (request.state !== "waiting" || request.kind !== "produce") return null;
  const isIts = ({ node, partition, acks }: PendingView): boolean =>
    node === request.to && partition === request.target && acks === request.acks;
  return world?.pending.findLast(isIts) ?? null;
}

/** For example "offset 41 waiting for n3 to confirm it". */
export function waitText(pending: PendingView, proposal: Proposal | null = null): string {
  return `${pending.what} ${reasonText(pending, proposal)}`;
}

/** If all lagging replicas are about to leave the ISR, the request waits for the entry that removes them. */
export function reasonText(
  { isRange, acks, waitsFor, awaitedNodes }: PendingView,
  proposal: Proposal | null,
): string {
  const it = isRange ? "them" : "it";
  if (waitsFor.length === 0) {
    return acks === "all"
      ? `waiting for the high watermark to pass ${it}`
      : "ready to be acknowledged";
  }
  const { proposedIsr, proposedInEntry } = proposal ?? NOTHING_PROPOSED;
  const isLeaving = (who: string): boolean =>
    awaitedNodes.includes(who) && !proposedIsr!.includes(who);
  const who = formatList(waitsFor);
  return proposedIsr !== null && proposedInEntry !== null && waitsFor.every(isLeaving)
    ? `waiting for entry ${proposedInEntry} (ISR without ${who})`
    : `waiting for ${who} to confirm ${it}`;
}

type Proposal = Pick<PartitionView, "proposedIsr" | "proposedInEntry">;
const NOTHING_PROPOSED: Proposal = { proposedIsr: null, proposedInEntry: null };

/** The state of a request without a response, in a few words. `key` is that of its record. */
export function awaitedText(
  state: PageState,
  request: RequestView,
  key: string | undefined,
): string {
  const { logs = {}, nodes = {} } = state.world ?? {};
  const isDown = nodes[request.to]?.process !== "running";
  const entry = logs[request.to]?.cells.findLast(
    ({ kind, subject, state }) =>
      kind === "records" && subject === key && (isDown || state !== "committed"),
  );
  if (entry === undefined)
    return `waits for ${formatList(pendingOf(state, request)?.waitsFor ?? []) || request.to}`;
  // A node that is down or deposed does not learn what became of its entry.
  const committed = Object.values(logs)
    .flatMap(({ cells }) => cells)
    .find(({ index, state }) => index === entry.index && state === "committed");
  if (committed === undefined) return `waits for entry ${entry.index} to commit`;
  return committed.term === entry.term
    ? "committed, but the client was never told"
    : "can no longer be committed";
}
