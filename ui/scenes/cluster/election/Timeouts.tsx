import { useRef } from "react";
import type { ReactNode } from "react";
import { useReadout } from "../../../shared/hooks/useMotion.ts";
import { setText } from "../../../shared/setText.ts";
import { Fitting, Label, Span } from "../../marks/Label.tsx";
import { useSceneBox } from "../../sceneBox.ts";
import type { Area } from "../clusterLayout.ts";
import { longestTimeoutUs, tenths, timeLeftUs, timeoutUs } from "../group.ts";
import type { Member, Race } from "../group.ts";

interface TimeoutsProps {
  readonly race: Race;
  /** Adds a bar for the time from a request to its response. */
  readonly roundTripUs: number | null;
  readonly area: Area;
}

/** The height of the heading and of a bar's row, in multiples of the text size. */
export const BAR_ROW = 2.1;

/**
 * The election timeouts as bars on one scale. A running timer drains like its node's ring. Once one has
 * expired, the bars compare the timeouts that led to the election.
 */
export function Timeouts({
  race: { runners, winners },
  roundTripUs,
  area,
}: TimeoutsProps): ReactNode {
  const { small, text } = useSceneBox();
  const rowHeight = area.height / (1 + runners.length + (roundTripUs === null ? 0 : 1));
  const left = 2.2 * text;
  const isOver = winners.length > 0;
  const labelWidth = isOver ? 3 * text : 5.4 * small + 6;
  const longestUs = Math.max(roundTripUs ?? 0, ...runners.map(longestTimeoutUs));
  const widthOf = (us: number): number => ((area.width - left - labelWidth) * us) / longestUs;
  const height = Math.min(rowHeight - 3, 1.6 * small);
  const rowY = (at: number): number => (at + 1.5) * rowHeight;
  const summary = runners.map((one) => `${one.name} ${tenths(timeoutUs(one))}`).join(", ");
  return (
    <g
      transform={`translate(${area.x} ${area.y})`}
      role="img"
      aria-label={`Election timeouts: ${summary}`}
    >
      <Label x={0} y={0.7 * text} width={area.width}>
        <Span isStrong>
          {isOver ? (
            <Fitting texts={["Timeouts before the election", "Earlier timeouts"]} />
          ) : (
            "Election timers"
          )}
        </Span>
        <Span tone="quiet">{isOver ? null : <Fitting texts={["  time left", ""]} />}</Span>
      </Label>
      {runners.map((runner, at) => {
        const { name } = runner;
        const width = widthOf(timeoutUs(runner));
        const isWinner = winners.includes(name);
        return (
          <g
            key={name}
            className={isWinner ? "cluster-bar is-expired" : "cluster-bar"}
            transform={`translate(0 ${rowY(at)})`}
          >
            <Label x={0} y={0} isStrong={isWinner}>
              {name}
            </Label>
            <rect x={left} y={-height / 2} width={width} height={height} rx={3} />
            {isWinner ? (
              <Label
                x={left + width / 2}
                width={width - 4}
                y={0}
                anchor="middle"
                size={small}
                tone="inverse"
                isStrong
              >
                <Fitting
                  texts={[...(winners.length > 1 ? [] : ["expired first"]), "expired", ""]}
                />
              </Label>
            ) : null}
            {isOver ? (
              <Label
                x={left + width + 6}
                y={0}
                size={small}
                tone={isWinner ? "ink" : "quiet"}
                isStrong={isWinner}
              >
                {tenths(timeoutUs(runner))}
              </Label>
            ) : (
              <Remaining runner={runner} x={left} width={width} height={height} />
            )}
          </g>
        );
      })}
      {roundTripUs === null ? null : (
        <g className="mark-bad" transform={`translate(${left} ${rowY(runners.length)})`}>
          <rect
            fill="currentColor"
            y={-height / 2}
            width={widthOf(roundTripUs)}
            height={height}
            rx={3}
          />
          <Label x={widthOf(roundTripUs) + 6} y={0} size={small} isStrong>
            {widthOf(roundTripUs) < 6 * small
              ? `${tenths(roundTripUs)} round trip`
              : tenths(roundTripUs)}
          </Label>
          {widthOf(roundTripUs) < 6 * small ? null : (
            <Label
              x={widthOf(roundTripUs) / 2}
              y={0}
              anchor="middle"
              size={small}
              tone="inverse"
              isStrong
            >
              round trip
            </Label>
          )}
        </g>
      )}
    </g>
  );
}

interface RemainingProps {
  readonly runner: Member;
  readonly x: number;
  readonly width: number;
  readonly height: number;
}

function Remaining({ runner, x, width, height }: RemainingProps): ReactNode {
  const { small } = useSceneBox();
  const bar = useRef<SVGRectElement>(null);
  const span = useRef<HTMLSpanElement>(null);
  const wholeUs = timeoutUs(runner);
  useReadout((nowUs) => {
    const leftUs = Math.min(wholeUs, timeLeftUs(runner, nowUs));
    bar.current?.setAttribute("width", ((width * leftUs) / wholeUs).toFixed(0));
    setText(span.current, `${tenths(leftUs, "")} of ${tenths(wholeUs)}`);
  });
  return (
    <>
      <rect ref={bar} x={x} y={-height / 2} height={height} rx={3} />
      <Label x={x + width + 6} y={0} size={small} tone="quiet">
        <span ref={span} />
      </Label>
    </>
  );
}
