import type { Explanation } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import { useMemo, useState } from "react";
import type { MouseEvent, ReactNode } from "react";
import { WhyButton } from "../../../controls/WhyButton.tsx";
import { usePage, useView } from "../../../pageContext.ts";
import { LoadError } from "../../../panels/notice/LoadError.tsx";
import { Ladder, LaneHeads } from "../../../scenes/ladder/Ladder.tsx";
import { frameOf } from "../../../scenes/ladder/model.ts";
import { messageAt } from "../../../shared/brush.ts";
import { useSize } from "../../../shared/hooks/useSize.ts";
import { formatSeconds } from "../../../shared/timeText.ts";
import { lanesOf, MARGIN, stepsLadder } from "./stepsLadder.ts";
import { isInLab, isOnStage, isRecording } from "../../../route.ts";

/** In a narrower box, the sentences go below the diagram. */
const BESIDE_FROM = 680;
const NARROW_ROW_HEIGHT = 56;
const TIMES_WIDTH = 56;

/** The steps that led to the selected fact, as a space-time diagram and as a list. */
export function WhySteps(): ReactNode {
  const explanation = useView((state) => state.explanation);
  if (explanation?.failure !== undefined) return <LoadError failure={explanation.failure} />;
  return (
    <section className="why-steps" aria-label="Why" aria-busy={explanation === null}>
      {explanation === null ? null : explanation.steps.length === 0 ? (
        <p className="why-empty">There are no steps to show.</p>
      ) : (
        <Steps key={JSON.stringify(explanation.question)} explanation={explanation} />
      )}
    </section>
  );
}

function Steps({ explanation }: { readonly explanation: Explanation }): ReactNode {
  const { steps, eventCount } = explanation;
  const { dispatch } = usePage();
  const [box, { width }] = useSize<HTMLDivElement>({ width: BESIDE_FROM, height: 0 });
  const [list, { height }] = useSize<HTMLOListElement>({ width: 0, height: 0 });
  const hasAllEvents = !useView(isRecording);
  const [chosen, setChosen] = useState(-1);
  const reached = useView(({ world }) =>
    steps.findLastIndex(({ atUs }) => atUs <= (world?.nowUs ?? 0)),
  );
  // The time alone cannot tell simultaneous steps apart.
  const current = steps[chosen]?.atUs === steps[reached]?.atUs ? chosen : reached;
  const showsMessages = useView((state) => isInLab(state) || isRecording(state));
  const isBeside = width >= BESIDE_FROM;
  const rowHeight = isBeside ? height / steps.length : NARROW_ROW_HEIGHT;
  const laneCount = explanation.lanes.length;
  // The stage has less height, so its sentences need more width.
  const share = (laneCount > 5 ? 0.62 : 0.56) - (useView(isOnStage) ? 0.1 : 0);
  const size = isBeside ? Math.round(width * share) : width;
  const frame = useMemo(
    () => frameOf(laneCount, size, { start: TIMES_WIDTH, gapMax: 170 }),
    [laneCount, size],
  );
  const model = useMemo(
    () => stepsLadder(explanation, rowHeight, current),
    [explanation, rowHeight, current],
  );
  const choose = (index: number): void => {
    const step = steps[index];
    if (step === undefined) return;
    setChosen(index);
    dispatch({ kind: "seek", atUs: step.atUs });
  };
  const onClick = ({ target, clientY, currentTarget }: MouseEvent): void => {
    // A lesson shows this diagram in a dialog, which has no room for a message.
    const selection = showsMessages ? messageAt(target) : null;
    const drawn = currentTarget.getBoundingClientRect();
    // The stage enlarges the diagram.
    const y = ((clientY - drawn.top) * size) / drawn.width;
    if (selection === null) return choose(Math.floor((y - MARGIN) / rowHeight));
    // The playhead may be before the message was sent.
    choose(steps.length - 1);
    dispatch({ kind: "select", selection });
  };
  const showAll = (): void => {
    choose(steps.length - 1);
    dispatch({ kind: "select", selection: { kind: "messages" } });
  };
  const band = { y: MARGIN + current * rowHeight, height: rowHeight };
  return (
    <div ref={box} className={isBeside ? "why-ladder is-beside" : "why-ladder"}>
      {hasAllEvents ? (
        <button type="button" className="why-all button bare" onClick={showAll}>
          {steps.length === 1 ? "1 step" : `${steps.length} steps`}. Show all{" "}
          {eventCount > steps.length ? `${eventCount.toLocaleString("en-US")} events` : "events"}
        </button>
      ) : (
        <span className="why-all" />
      )}
      <LaneHeads lanes={lanesOf(explanation, frame.gap >= 64)} frame={frame} />
      <div
        className="why-drawing"
        style={isBeside ? undefined : { height: steps.length * rowHeight + 2 * MARGIN }}
      >
        <svg
          width={size}
          height="100%"
          role="img"
          aria-label={describe(explanation)}
          onClick={onClick}
        >
          {current < 0 ? null : (
            <rect
              className="fill-selected"
              x={-12}
              width={size + (isBeside ? 36 : 24)}
              rx={10}
              {...band}
            />
          )}
          <Ladder model={model} frame={frame} />
        </svg>
      </div>
      <ol ref={list} aria-label="Steps">
        {steps.map(({ atUs, what, why, question }, index) => (
          <li key={index} className={index === current ? "is-current" : undefined}>
            <span aria-hidden="true">{index + 1}</span>
            <div>
              <button
                type="button"
                className="why-step"
                aria-current={index === current ? "step" : undefined}
                onClick={() => choose(index)}
              >
                <span className="hidden-text">{`${formatSeconds(atUs)}: `}</span>
                {plainText(what)}
              </button>
              {question === null ? null : (
                <WhyButton subject={question.ref} atUs={question.atUs} fact={plainText(what)} />
              )}
              <p>{plainText(why)}</p>
            </div>
          </li>
        ))}
      </ol>
    </div>
  );
}

/** The list has the steps, so the diagram's text alternative has only the messages. */
function describe({ messages }: Explanation): string {
  const fates = { arrived: "", lost: ", lost", pending: ", still in flight" };
  const items = messages.map(
    ({ label, from, to, sentAtUs, fate }) =>
      `${label} from ${from} to ${to} at ${formatSeconds(sentAtUs)}${fates[fate]}`,
  );
  return `Messages between the steps: ${items.join("; ") || "none"}.`;
}
