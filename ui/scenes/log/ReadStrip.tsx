import type { MetadataReadView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { Fitting, Label, Span } from "../marks/Label.tsx";
import { useSceneBox } from "../sceneBox.ts";
import type { SceneBox } from "../sceneBox.ts";
import { readWords } from "./readWords.ts";

const NO_READS: readonly MetadataReadView[] = [];
const ROWS = 2;

const isStacked = ({ width, text }: SceneBox): boolean => width < 48 * text;

const rowHeight = (box: SceneBox): number =>
  (isStacked(box) ? 3.3 : box.height < 30 * box.text ? 2.5 : 3.8) * box.text;

export const readStripHeight = (box: SceneBox): number => Math.ceil(ROWS * rowHeight(box));

/** The latest reads of the metadata: what each one checked, and what it returned. */
export function ReadStrip(): ReactNode {
  const box = useSceneBox();
  const { width, text } = box;
  const reads = useView(({ world }) => world?.raft.reads ?? NO_READS);
  const nodes = useView(({ world }) => world?.nodes);
  const cutAtUs = useView(({ world }) => world?.cuts[0]?.sinceUs);
  const height = rowHeight(box) - 6;
  const pad = 0.8 * text;
  const stacked = isStacked(box);
  const [firstY, secondY] = stacked ? [0.29 * height, 0.73 * height] : [height / 2, height / 2];
  return (
    <svg
      className="scene-drawing"
      style={{ display: "block" }}
      width={width}
      height={readStripHeight(box)}
      role="group"
      aria-label="Reads"
    >
      {reads.slice(-ROWS).map((read, at) => {
        const reader = nodes?.[read.node];
        if (reader === undefined) return null;
        const { title, check, outcome, tone } = readWords(read, reader, cutAtUs);
        const checks = <Fitting texts={[...check, ""]} />;
        return (
          <g
            key={read.id}
            className="mark-appears"
            transform={`translate(0 ${at * rowHeight(box) + 5})`}
          >
            <rect
              x={1}
              width={width - 2}
              height={height}
              rx={8}
              fill={read.isStale ? "var(--tint-bad)" : "var(--surface-panel)"}
            />
            <Label x={pad} y={firstY} width={width - 2 * pad} className="is-spread">
              <Span className="log-reader" isStrong>
                {title}
              </Span>
              {stacked ? null : (
                <Span className="log-check" tone="quiet">
                  {checks}
                </Span>
              )}
              <Span tone={tone} isStrong>
                <Fitting texts={outcome} after={stacked ? 0 : check.length - 1} />
              </Span>
            </Label>
            {stacked ? (
              <Label x={pad} y={secondY} width={width - 2 * pad} tone="quiet">
                {checks}
              </Label>
            ) : null}
          </g>
        );
      })}
    </svg>
  );
}
