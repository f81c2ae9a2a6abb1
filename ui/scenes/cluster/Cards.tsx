import type { ReactNode } from "react";
import { useSceneBox } from "../sceneBox.ts";
import { ROW } from "./clusterLayout.ts";
import type { ClusterLayout } from "./clusterLayout.ts";
import type { Race } from "./group.ts";
import type { Tally } from "./election/tallies.ts";
import { STACKED, TallyRow } from "./election/TallyRow.tsx";
import { BAR_ROW, Timeouts } from "./election/Timeouts.tsx";

interface CardsProps {
  readonly panel: ClusterLayout["panel"];
  readonly race: Race;
  readonly roundTripUs: number | null;
  readonly tallies: readonly Tally[];
}

/** The timeouts and the tallies. Whatever does not fit is left out, starting with the last tally. */
export function Cards({ panel, race, roundTripUs, tallies }: CardsProps): ReactNode {
  const { text } = useSceneBox();
  if (!panel.isBeside) {
    const height = ROW * text;
    return tallies
      .slice(0, Math.round(panel.height / height))
      .map((tally, at) => (
        <TallyRow
          key={at}
          tally={tally}
          area={{ ...panel, y: panel.y + at * height, height }}
          isStacked={false}
        />
      ));
  }
  const isLow = panel.height < 30 * text;
  const pad = (isLow ? 0.5 : 1) * text;
  const inner = { x: panel.x + 0.8 * text, width: panel.width - 1.6 * text };
  const rows =
    race.runners.length === 0 ? 0 : 1 + race.runners.length + (roundTripUs === null ? 0 : 1);
  const barsHeight = Math.min(rows * (isLow ? 1.45 : BAR_ROW) * text, panel.height - 2 * pad);
  const top = panel.y + (rows === 0 ? 0 : barsHeight + 3 * pad);
  const height = (isLow ? 6.1 : STACKED) * text;
  const shown = tallies.slice(
    0,
    Math.max(0, Math.floor((panel.y + panel.height - top - pad) / height)),
  );
  const card = (y: number, contents: number): ReactNode => (
    <rect
      className="cluster-card"
      x={panel.x}
      y={y}
      width={panel.width}
      height={contents}
      rx={10}
    />
  );
  return (
    <>
      {rows === 0 ? null : (
        <>
          {card(panel.y, barsHeight + 2 * pad)}
          <Timeouts
            race={race}
            roundTripUs={roundTripUs}
            area={{ ...inner, y: panel.y + pad, height: barsHeight }}
          />
        </>
      )}
      {shown.length === 0 ? null : card(top, shown.length * height + pad)}
      {shown.map((tally, at) => (
        <TallyRow
          key={at}
          tally={tally}
          area={{ ...inner, y: top + pad + at * height, height }}
          isStacked
        />
      ))}
    </>
  );
}
