import { Fragment } from "react";

const HUES = [0, 1, 2, 3, 4, 5];
const MESSAGES = ["append", "vote", "snapshot", "client"];
const ROTATED = "rotate(45)";

/** The patterns and arrowheads shared by all drawings. Hatching marks data that a crash would lose. */
export function Definitions() {
  return (
    <svg className="definitions" aria-hidden="true" width="0" height="0">
      <defs>
        {HUES.map((hue) => (
          <Hatch key={hue} id={`hatch-${hue}`} className={`term-${hue}`} />
        ))}
        <Hatch id="hatch-client" className="fill-client" />
        <Hatch id="hatch-ink" className="fill-ink-2" />
        {MESSAGES.map((hue) => (
          <Fragment key={hue}>
            <marker id={`tip-${hue}`} {...TIP_BOX}>
              <path className={`fill-${hue}`} d="M0 .8 7.5 4 0 7.2Z" />
            </marker>
            <OpenTip hue={hue} />
          </Fragment>
        ))}
        <OpenTip hue="line" />
      </defs>
    </svg>
  );
}

function Hatch({ id, className }: { id: string; className: string }) {
  return (
    <pattern id={id} width="5" height="5" patternUnits="userSpaceOnUse" patternTransform={ROTATED}>
      <rect className="hatch-ground" width="5" height="5" />
      <rect className={className} width="2.4" height="5" />
    </pattern>
  );
}

function OpenTip({ hue }: { hue: string }) {
  return (
    <marker id={`open-${hue}`} {...TIP_BOX}>
      <path className={`stroke-${hue} thin none`} d="M.8 1 7 4 .8 7" />
    </marker>
  );
}

const TIP_BOX = {
  viewBox: "0 0 8 8",
  refX: 7,
  refY: 4,
  markerWidth: 7,
  markerHeight: 7,
  orient: "auto",
  markerUnits: "userSpaceOnUse",
} as const;
