import type { OwnerSpanView, PeriodView } from "@chronik/core/view";
import type { Bar, TimeRange } from "./Lanes.tsx";

/** A period in which a partition has one owner, or none. */
interface Span extends OwnerSpanView {
  readonly toUs: number;
  /** Set if the owner has no live partition leader to fetch from. */
  readonly isLeaderless?: true;
}

/** The strip of a partition's owners, with its pauses. */
export function ownerBars(
  owners: readonly OwnerSpanView[],
  periods: readonly PeriodView[],
  [fromUs, nowUs]: TimeRange,
): readonly Bar[] {
  const outages = leaderlessIn(periods);
  return owners
    .map((span, at) => ({ ...span, toUs: owners[at + 1]?.fromUs ?? Math.max(nowUs, span.fromUs) }))
    .flatMap((span) => splitAt(span, outages))
    .filter(({ toUs }) => toUs > fromUs)
    .map((span) => ({
      fromUs: span.fromUs,
      toUs: span.toUs,
      look: span.owner === null || span.isLeaderless ? "waiting" : "flowing",
      labels: labelsOf(span),
    }));
}

function labelsOf({ owner, isLeaderless, fromUs, toUs }: Span): readonly string[] {
  const seconds = `${((toUs - fromUs) / 1e6).toFixed(1)} s`;
  if (isLeaderless)
    return [`no live leader for ${seconds}`, "no live leader", "no leader", seconds];
  return owner === null
    ? [`paused for ${seconds}`, `paused ${seconds}`, seconds]
    : [`${owner} reads`, owner];
}

type Outage = Pick<Span, "fromUs" | "toUs">;

const lacksLeader = (period: PeriodView | undefined): boolean =>
  period !== undefined && "reason" in period && ["leaderDown", "noLeader"].includes(period.reason);

function leaderlessIn(periods: readonly PeriodView[]): readonly Outage[] {
  const edges = periods.filter((one, at) => lacksLeader(one) !== lacksLeader(periods[at - 1]));
  return edges.flatMap(({ fromUs }, at) =>
    at % 2 === 0 ? { fromUs, toUs: edges[at + 1]?.fromUs ?? Infinity } : [],
  );
}

/** Cuts a partition's outages out of the period in which a member was its reader. */
function splitAt(span: Span, outages: readonly Outage[]): Span[] {
  if (span.owner === null) return [span];
  const parts: Span[] = [];
  let { fromUs } = span;
  for (const outage of outages) {
    const gap = {
      fromUs: Math.max(fromUs, outage.fromUs),
      toUs: Math.min(span.toUs, outage.toUs),
    };
    if (gap.toUs <= gap.fromUs) continue;
    if (fromUs < gap.fromUs) parts.push({ ...span, fromUs, toUs: gap.fromUs });
    parts.push({ ...span, ...gap, isLeaderless: true });
    fromUs = gap.toUs;
  }
  return parts.length > 0 && fromUs === span.toUs ? parts : [...parts, { ...span, fromUs }];
}
