import { textWidth } from "../marks/textWidth.ts";
import type { SceneBox } from "../sceneBox.ts";
import { MARGIN } from "./diskLayout.ts";

/** A mark, a label and a row of cells. */
export interface FooterGroup {
  readonly markWidth: number;
  readonly label: string;
  readonly cellCount: number;
}

export interface PlacedGroup extends FooterGroup {
  readonly x: number;
  readonly cellsX: number;
}

/** Spreads the groups over the width. If they do not fit, it drops labels, then cells, then the last groups. */
export function footerLayout(
  groups: readonly FooterGroup[],
  box: SceneBox,
  cell: number,
): readonly PlacedGroup[] {
  const gap = box.small * 0.6;
  const lead = ({ markWidth, label }: FooterGroup): number =>
    markWidth + gap + (label === "" ? 0 : textWidth(label, box.text) + gap);
  const widthOf = (group: FooterGroup): number => lead(group) + group.cellCount * cell;
  const spare = (all: readonly FooterGroup[]): number =>
    all.reduce((left, group) => left - widthOf(group) - gap, box.width - 2 * MARGIN + gap);
  const reduced = (cells: number, labels: number, count = groups.length): readonly FooterGroup[] =>
    groups.slice(0, count).map((group, at) => ({
      ...group,
      label: at < labels ? group.label : "",
      cellCount: Math.min(cells, group.cellCount),
    }));
  const choices = [
    reduced(4, groups.length),
    reduced(3, 1),
    ...[3, 2, 1].map((cells) => reduced(cells, 0)),
    ...groups.map((_, at) => reduced(0, 0, groups.length - at)),
  ];
  const chosen = choices.find((choice) => spare(choice) >= 0) ?? [];
  const between = gap + spare(chosen) / Math.max(1, chosen.length - 1);
  let next = MARGIN;
  return chosen.map((group) => {
    const x = next;
    next += widthOf(group) + between;
    return { ...group, x, cellsX: x + lead(group) };
  });
}
