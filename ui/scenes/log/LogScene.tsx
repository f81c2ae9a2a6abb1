import { reuse } from "@chronik/core/view";
import type { WorldView } from "@chronik/core/view";
import { useMemo } from "react";
import type { ReactNode } from "react";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import { Drawing } from "../marks/Drawing.tsx";
import type { SceneProps } from "../scene.ts";
import { SceneBoxContext, useSceneBox } from "../sceneBox.ts";
import { EarlierStrip, stripHeight } from "./EarlierStrip.tsx";
import { asksFor } from "./facts.ts";
import type { LogInput } from "./facts.ts";
import { columnsMax, logLayout } from "./layout.ts";
import { Cuts, FocusOutline, Head, Positions } from "./LogGuides.tsx";
import { LogMessages } from "./LogMessages.tsx";
import { NodeRow } from "./NodeRow.tsx";
import { logPicture } from "./picture.ts";
import type { LogPicture } from "./picture.ts";
import { ReadStrip, readStripHeight } from "./ReadStrip.tsx";
import type { LogSpec } from "./spec.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { ClientPill } from "../marks/ClientPill.tsx";
import { Label, Span } from "../marks/Label.tsx";
import type { LogParts } from "./LogGuides.tsx";

/** The Raft log, with one row per node, below a strip of earlier states. */
export function LogScene({ earlier, ...props }: SceneProps<LogSpec>): ReactNode {
  const box = useSceneBox();
  const height = stripHeight(earlier.length, box);
  const below = asksFor(props.spec, "reads") ? readStripHeight(box) : 0;
  const rest = useMemo(
    () => ({ ...box, height: box.height - height - below }),
    [box, height, below],
  );
  return (
    <>
      {height > 0 ? <EarlierStrip earlier={earlier} spec={props.spec} height={height} /> : null}
      <SceneBoxContext value={rest}>
        <Logs {...props} />
      </SceneBoxContext>
      {below > 0 ? <ReadStrip /> : null}
    </>
  );
}

function Logs({ spec, isAnswerHidden, before }: Omit<LogInput, "world">): ReactNode {
  const box = useSceneBox();
  const select = useMemo(
    () => pictureSelector({ spec, isAnswerHidden, before }, columnsMax(box)),
    [spec, isAnswerHidden, before, box],
  );
  const picture = useView(select);
  if (picture === null) return null;
  const layout = logLayout(picture, spec, box);
  const parts = { picture, layout };
  return (
    <div className="log-rows">
      <Drawing label="Each node’s Raft log">
        <Head {...parts} />
        <Cuts {...parts} />
        {picture.rows.map((row, at) => (
          <NodeRow key={row.name} row={row} y={layout.rowYs[at] ?? 0} {...parts} />
        ))}
        <FocusOutline {...parts} />
        <Positions {...parts} />
        {asksFor(spec, "client") ? <ClientRow {...parts} /> : null}
      </Drawing>
      {asksFor(spec, "messages") ? <LogMessages {...parts} /> : null}
    </div>
  );
}

/** Returns the same picture until it changes, so that most frames render nothing. */
function pictureSelector(
  props: Omit<LogInput, "world">,
  countMax: number,
): (state: PageState) => LogPicture | null {
  let seen: WorldView | null = null;
  let picture: LogPicture | null = null;
  return ({ world }) => {
    if (world === seen) return picture;
    seen = world;
    picture = world && reuse(picture, logPicture({ ...props, world }, countMax));
    return picture;
  };
}

/** The client, and the outcome of its latest requests. */
function ClientRow({ picture: { requests }, layout }: LogParts): ReactNode {
  const { text } = useSceneBox();
  const [width, height] = [5.4 * text, 2.3 * text];
  const y = layout.clientY;
  const x = Math.max(width + text, layout.columns[0]?.x ?? 0);
  const step = 1.3 * text;
  return (
    <>
      <Actionable
        of="client:c1"
        label="Client"
        x={2}
        y={y - height / 2}
        width={width}
        height={height}
        isRound
      >
        <ClientPill
          x={2 + width / 2}
          y={y}
          width={width}
          height={height}
          text="Client"
          mark="client"
        />
      </Actionable>
      {requests.map(({ id, text: sent, outcome, tone }, at) => (
        <Label key={id} x={x} y={y + (at - (requests.length - 1) / 2) * step}>
          {sent}:{" "}
          <Span tone={tone} isStrong>
            {outcome}
          </Span>
        </Label>
      ))}
    </>
  );
}
