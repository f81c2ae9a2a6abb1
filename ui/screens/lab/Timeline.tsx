import type { TimelineView } from "@chronik/core/view";
import { useState } from "react";
import type { ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { WIDER_THAN_PHONE } from "../../shared/breakpoints.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { plainText } from "../../shared/glyph/Rich.tsx";
import { useMedia } from "../../shared/hooks/useMotion.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { hasTask } from "./LessonTask.tsx";
import { uneventfulText } from "./uneventfulText.ts";

/** A larger ring needs the room of all lines but the newest. */
const SMALL_RING_MAX = 4;
const ROOMY = `${WIDER_THAN_PHONE} and (min-height: 720px)`;

/** The last action and its results so far. Where there is little room, a button unfolds it over the ring. */
export function Timeline(): ReactNode {
  const timeline = useView(({ world }) => world?.timeline ?? null);
  const isCrowded = useView(({ world }) => (world?.nodeNames.length ?? 0) > SMALL_RING_MAX);
  const uneventful = useView(uneventfulText);
  const isBrief = !useMedia(ROOMY) || isCrowded;
  // In Manual mode the headline sums up each step, and a lesson's task needs the room.
  const isHidden = useView(
    ({ world, lesson }) => world?.raft.followed?.isManual === true || hasTask(lesson),
  );
  const [isOpen, setOpen] = useState(false);
  if (isHidden) return null;
  return (
    <div className={`timeline${isBrief ? " is-brief" : ""}${isOpen ? " is-open" : ""}`}>
      {timeline === null ? null : (
        <>
          <ol aria-label="Since the last action">
            {timeline.lines.map((line, at) => (
              <Line key={at} line={line} isAction={at === 0} />
            ))}
            {uneventful === null ? null : <li className="uneventful">{uneventful}</li>}
          </ol>
          <button
            type="button"
            className="timeline-toggle"
            aria-label="Unfold the results"
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          >
            <Icon name="down" />
          </button>
        </>
      )}
    </div>
  );
}

interface LineProps {
  readonly line: TimelineView["lines"][number];
  readonly isAction: boolean;
}

function Line({ line: { id, atUs, what, tone }, isAction }: LineProps): ReactNode {
  const { dispatch } = usePage();
  const isHeadline = useView(({ sentence }) => sentence?.eventId === id);
  const isFault = tone === "bad" || (isAction && tone === "warn");
  const text = plainText(what);
  return (
    <li className={`${isHeadline ? "is-headline" : ""} ${isFault ? "is-fault" : ""}`} title={text}>
      <span>{text}</span>
      <button
        type="button"
        aria-label={`Go to ${formatSeconds(atUs)}`}
        onClick={() => dispatch({ kind: "seek", atUs })}
      >
        {formatSeconds(atUs)}
      </button>
    </li>
  );
}
