import type { WorldView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { Crown } from "../marks/Crown.tsx";
import { Cell } from "../marks/Cell.tsx";
import { Label, ShapeText } from "../marks/Label.tsx";
import { hueStyle } from "../marks/paint.ts";
import type { Earlier } from "../scene.ts";
import { textSize, useSceneBox } from "../sceneBox.ts";
import type { SceneBox } from "../sceneBox.ts";
import { entryAt, membersOf } from "./facts.ts";
import type { LogSpec } from "./spec.ts";

/** Only a large box has room for a heading and a thumbnail of each state. */
const hasThumbnails = ({ width, height, small }: SceneBox): boolean =>
  width >= 68 * small && height >= 46 * small;

export function stripHeight(count: number, box: SceneBox): number {
  if (count === 0) return 0;
  if (hasThumbnails(box)) return 14.5 * box.small;
  return Math.round((box.width >= 55 * box.small ? 5.4 : 3.4) * box.small);
}

interface EarlierStripProps {
  readonly earlier: readonly Earlier[];
  readonly spec: LogSpec;
  readonly height: number;
}

/** The states that led to the present one, oldest first. */
export function EarlierStrip({ earlier, spec, height }: EarlierStripProps): ReactNode {
  const box = useSceneBox();
  const size = hasThumbnails(box) ? "large" : box.width >= 55 * box.small ? "medium" : "small";
  return (
    <section
      className={`log-earlier is-${size}`}
      style={{ height, ...textSize(box.small) }}
      aria-label="What happened before"
    >
      {size === "large" ? <p aria-hidden="true">What happened before</p> : null}
      <ol>
        {earlier.map(({ words, world }) => (
          <li key={words.sentence}>
            {size === "large" ? <Thumbnail world={world} spec={spec} /> : null}
            <div>
              <span
                className="log-term"
                style={hueStyle(world.summary.term)}
                data-mark={`term:${world.summary.term}`}
              >
                Term {world.summary.term}
              </span>
              <strong>{words.sentence}</strong>
              {size === "small" ? null : <span className="log-reason">{words.reason}</span>}
            </div>
          </li>
        ))}
      </ol>
    </section>
  );
}

const THUMBNAIL = { left: 36, top: 18, column: 24, columnsMax: 4, height: 122 };

function Thumbnail({
  world,
  spec,
}: {
  readonly world: WorldView;
  readonly spec: LogSpec;
}): ReactNode {
  const { small } = useSceneBox();
  const { left, top, column, columnsMax, height } = THUMBNAIL;
  const members = membersOf(world);
  const from = spec.from ?? spec.entry?.index ?? world.summary.lastIndex;
  const to = spec.to ?? from + 1;
  const first = to - from + 2 > columnsMax ? from : from - 1;
  const indexes = Array.from(
    { length: Math.min(columnsMax, to - first + 1) },
    (_, at) => first + at,
  );
  const pitch = Math.min(28, (height - top) / members.length);
  return (
    <svg
      width={left + indexes.length * column}
      height={top + members.length * pitch}
      aria-hidden="true"
    >
      {indexes.map((index, at) => (
        <ShapeText key={index} x={left + (at + 0.5) * column - 1} y={8} size={small} tone="quiet">
          {index}
        </ShapeText>
      ))}
      {members.map(({ node, log }, row) => {
        const y = top + row * pitch;
        const isLeader = node.name === world.summary.leader;
        return (
          <g key={node.name}>
            {isLeader ? <Crown x={6} y={y + pitch / 2 + 2} small /> : null}
            <Label
              x={left - 4}
              y={y + pitch / 2 - 1}
              anchor="end"
              size={small}
              tone={isLeader ? "ink" : "quiet"}
              isStrong={isLeader}
            >
              {node.name}
            </Label>
            {indexes.map((index, at) => {
              const term = entryAt(log, index)?.term;
              return term === undefined ? null : (
                <Cell
                  key={index}
                  x={left + at * column}
                  y={y}
                  width={column - 2}
                  height={pitch - 2}
                  look={index < from ? "pale" : "solid"}
                  hue={term}
                  text={index < from ? "" : String(term)}
                  textSize={small}
                />
              );
            })}
          </g>
        );
      })}
    </svg>
  );
}
