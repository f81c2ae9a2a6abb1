import type { EntryEffectView, WorldView } from "@chronik/core/view";
import { memo, useLayoutEffect, useRef } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { useBrush } from "../../shared/brush.ts";
import type { Size } from "../../shared/hooks/useSize.ts";
import { effectsOf, linkedEffect, linkPath } from "./effectLink.ts";
import type { Box } from "./effectLink.ts";
import { brushedEntry } from "./marks.tsx";

type Part = EntryEffectView["part"];

const PART_NAMES: Readonly<Record<Part, string>> = {
  leader: "leader",
  isr: "ISR",
  replicas: "replicas",
};

/** The index of the entry that has changed this part of a partition since the last action. */
export function EffectTag({
  partition,
  part,
}: Pick<EntryEffectView, "partition" | "part">): ReactNode {
  const index = useView(
    ({ world }) =>
      effectsOf(world).find((one) => one.partition === partition && one.part === part)?.index,
  );
  const { lit, brush } = useBrush(`entry:${index}`);
  if (index === undefined) return null;
  const label = `Entry ${index} set the ${PART_NAMES[part]} of ${partition}`;
  return (
    <span
      className={`board-tag is-${part}${lit ? " lit" : ""}`}
      role="img"
      aria-label={label}
      title={label}
      tabIndex={-1}
      {...brush}
    >
      {index}
    </span>
  );
}

/** The link's end in a partition's column, as the first of these selectors that matches. */
const TARGETS: Readonly<Record<Part, readonly string[]>> = {
  leader: [".board-replica.is-leader > svg", ".board-isr, .board-size"],
  isr: [".board-tag.is-isr", ".board-size"],
  replicas: [".board-tag.is-replicas", ".board-choice"],
};

/** One line from an entry to what it changed. Each render measures it, so it renders only if an end may have moved. */
export const EffectLink = memo(function EffectLink({ width, height }: Size): ReactNode {
  const effect = useView((state) => linkedEffect(state.world, brushedEntry(state)));
  useView(({ world }) => effect && world?.log);
  useView(({ world }) => effect && world && layoutOf(world));
  const line = useRef<SVGPathElement>(null);
  useLayoutEffect(() => {
    const path = line.current;
    const grid = path?.closest<HTMLElement>(".board-grid");
    if (!path || !grid || effect === undefined) return;
    const draw = (): void => path.setAttribute("d", measuredPath(grid, effect));
    draw();
    grid.addEventListener("scroll", draw, true);
    return () => grid.removeEventListener("scroll", draw, true);
  });
  return effect === undefined ? null : (
    <svg className="board-link" width={width} height={height} aria-hidden="true">
      <path key={effect.index} ref={line} />
    </svg>
  );
});

/** Changes with whatever else moves the board's cells. */
const layoutOf = ({ logs, partitionNames, clients, groups }: WorldView): string =>
  [
    Object.values(logs).map(({ lastIndex }) => lastIndex),
    partitionNames.length,
    clients.length,
    groups.length,
  ].join();

/** Empty if an end is not on the screen. */
function measuredPath(grid: HTMLElement, { index, partition, part }: EntryEffectView): string {
  const column = grid.querySelector(
    `[data-ref="${CSS.escape(`partition:${partition}`)}"].board-column`,
  );
  const target = TARGETS[part]
    .map((selector) => column?.querySelector(selector))
    .find((one) => one?.getClientRects().length);
  if (!target) return "";
  const origin = grid.getBoundingClientRect();
  // The stage scales the board.
  const scale = origin.width / grid.offsetWidth;
  const boxOf = (element: Element): Box => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    return {
      x: ((left + right) / 2 - origin.left) / scale,
      top: (top - origin.top) / scale,
      bottom: (bottom - origin.top) / scale,
    };
  };
  const visible = target.closest(".board-columns")!.getBoundingClientRect();
  const { left, right } = target.getBoundingClientRect();
  if (right < visible.left || left > visible.right) return "";
  const copies = [...grid.querySelectorAll<HTMLElement>(".board-row:not(.is-down) [data-to]")]
    .filter(({ dataset }) => Number(dataset["from"]) <= index && index <= Number(dataset["to"]))
    .filter((tile) => !tile.matches(".is-stranded"))
    .map((tile) => ({ tile: boxOf(tile), row: boxOf(tile.closest(".board-row")!) }));
  return linkPath(copies, boxOf(target));
}
