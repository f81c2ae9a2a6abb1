import type { EntryEffectView, WorldView } from "@chronik/core/view";
import { RECENT_US } from "./marks.tsx";

const NO_EFFECTS: readonly EntryEffectView[] = [];

export const effectsOf = (world: WorldView | null): readonly EntryEffectView[] =>
  world?.log.recent?.effects ?? NO_EFFECTS;

/** The first new leader, or else the first assignment, or else the first ISR. */
const mainEffect = (effects: readonly EntryEffectView[]): EntryEffectView | undefined =>
  effects.find(({ part }) => part === "leader") ??
  effects.find(({ part }) => part === "replicas") ??
  effects[0];

/** The effect of the hovered or focused entry, or else the main one of those that were just applied. */
export function linkedEffect(
  world: WorldView | null,
  brushedIndex: number,
): EntryEffectView | undefined {
  const effects = effectsOf(world);
  if (effects.length === 0) return undefined;
  if (brushedIndex > 0) return mainEffect(effects.filter(({ index }) => index === brushedIndex));
  return mainEffect(effects.filter(({ atUs }) => world!.nowUs - atUs < RECENT_US));
}

/** An element's center and vertical extent. */
export interface Box {
  readonly x: number;
  readonly top: number;
  readonly bottom: number;
}

/**
 * An arrow from the nearest copy of an entry to `target`. It runs along the edge of that copy's row, where it
 * crosses no text.
 */
export function linkPath(
  copies: readonly { readonly tile: Box; readonly row: Box }[],
  target: Box,
): string {
  const distance = ({ top, bottom }: Box): number =>
    Math.abs(top + bottom - target.top - target.bottom);
  const [nearest] = copies.toSorted((a, b) => distance(a.row) - distance(b.row));
  if (nearest === undefined) return "";
  const { tile, row } = nearest;
  const [startY, edgeY] =
    target.bottom > row.bottom ? [tile.bottom, row.bottom] : [tile.top, row.top];
  const isDown = target.bottom > edgeY;
  const endY = isDown ? target.top - 2 : target.bottom + 2;
  // The last part needs room for the arrowhead.
  const y = isDown ? Math.min(edgeY, endY - 7) : Math.max(edgeY, endY + 7);
  const back = isDown ? -4 : 4;
  return `M${tile.x} ${startY}V${y}H${target.x}V${endY}m-4 ${back}l4 ${-back}l4 ${back}`;
}
