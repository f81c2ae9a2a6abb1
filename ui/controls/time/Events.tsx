import type { EventView } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import { memo, useState } from "react";
import type { KeyboardEvent, ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { useBrush } from "../../shared/brush.ts";
import { WholeNames } from "../../shared/glyph/WholeNames.tsx";
import { isScrubbing } from "../../shared/isScrubbing.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { EVENT_SEARCH } from "../focusTargets.ts";
import { WhyButton } from "../WhyButton.tsx";
import { Toggle } from "../form/Toggle.tsx";
import { eventsWith, isKeyEvent, keyEvents } from "./eventSearch.ts";
import { keyOf } from "../../shared/keys.ts";

const NO_EVENTS: readonly EventView[] = [];
const SHOWN_MAX = 60;
/** While scrubbing, only the visible rows are rendered. */
const DRAGGED_MAX = 12;

/** While the Events tab is closed, its items are still there for screen readers and tests. */
export function HiddenEvents(): ReactNode {
  return (
    <section className="hidden-text events-hidden" aria-label="What happened">
      <ol>
        {useEvents("").map((event) => (
          <HiddenRow key={event.id} event={event} />
        ))}
      </ol>
    </section>
  );
}

const HiddenRow = memo(function HiddenRow({ event }: { event: EventView }): ReactNode {
  return <li>{`${formatSeconds(event.atUs)} ${plainText(event.what)} ${plainText(event.why)}`}</li>;
});

/** The events to list, newest first. A search includes routine events. */
function useEvents(text: string): readonly EventView[] {
  const events = useView((state) => state.world?.events ?? NO_EVENTS);
  const showsRoutine = useView((state) => state.showsRoutine);
  const shownMax = useView(isScrubbing) ? DRAGGED_MAX : SHOWN_MAX;
  const found = text === "" && !showsRoutine ? keyEvents(events) : eventsWith(text, events);
  return found.slice(-shownMax).toReversed();
}

interface EventsProps {
  /** Unlike an embedded list, the Events tab leads to "Why?" and the space-time diagram. */
  readonly isTab: boolean;
}

/** The event list, in which a click jumps to the event. */
export function Events({ isTab }: EventsProps): ReactNode {
  const { dispatch } = usePage();
  const [text, setText] = useState("");
  const showsRoutine = useView((state) => state.showsRoutine);
  const events = useEvents(text);
  const hasDiagram = useView(({ selection }) => selection?.kind === "messages");
  return (
    <section className="events" aria-label="What happened" onKeyDown={walkRows}>
      <div className="events-head">
        <input
          id={isTab ? EVENT_SEARCH : undefined}
          type="search"
          aria-label="Find an event"
          aria-keyshortcuts="/"
          placeholder="Find an event"
          autoComplete="off"
          value={text}
          onChange={(change) => setText(change.target.value)}
        />
        <Toggle
          label="Routine"
          title="Also show routine events, and every message in the ring"
          isOn={showsRoutine}
          onChange={(isShown) => dispatch({ kind: "showRoutine", isShown })}
        />
      </div>
      {isTab ? (
        <button
          type="button"
          className="link tool-link"
          onClick={() =>
            dispatch({ kind: "select", selection: { kind: hasDiagram ? "events" : "messages" } })
          }
        >
          {hasDiagram ? "Hide the space-time diagram" : "Show the space-time diagram"}
        </button>
      ) : null}
      <p className="quiet" role="status">
        {events.length === 0 && text !== "" ? `No recent event matches “${text}”.` : ""}
      </p>
      <ol>
        {events.map((event, at) => (
          <li key={event.id} className="offers-why">
            <Jump event={event} isExplained={at === 0} />
            {isTab && event.subject !== undefined ? (
              <WhyButton subject={event.subject} fact={plainText(event.what)} />
            ) : null}
          </li>
        ))}
      </ol>
    </section>
  );
}

/** Up and Down move the focus through the search field and the rows. */
function walkRows(event: KeyboardEvent<HTMLElement>): void {
  const step = keyOf(event) === "ArrowDown" ? 1 : keyOf(event) === "ArrowUp" ? -1 : 0;
  if (step === 0 || !(event.target instanceof HTMLElement)) return;
  const stops = [
    ...event.currentTarget.querySelectorAll<HTMLElement>("[type=search], li > :first-child"),
  ];
  const next = stops[stops.indexOf(event.target) + step];
  if (next === undefined) return;
  event.preventDefault();
  next.focus();
}

/** Only the top row shows its reason; jumping to an event brings it there. */
const Jump = memo(function Jump(props: { event: EventView; isExplained: boolean }): ReactNode {
  const { event, isExplained } = props;
  const { dispatch } = usePage();
  const subject = event.what.find((part) => part.ref !== null)?.ref ?? `event:${event.id}`;
  const { lit, brush } = useBrush(subject);
  return (
    <button
      type="button"
      className={lit ? "lit" : ""}
      title={isExplained ? undefined : plainText(event.why)}
      onClick={() => dispatch({ kind: "seek", atUs: event.atUs })}
      {...brush}
    >
      <time>{formatSeconds(event.atUs)}</time>{" "}
      <span className={isKeyEvent(event) ? TONES[event.tone] : "quiet"}>
        <WholeNames text={plainText(event.what)} />
      </span>{" "}
      <span className={isExplained ? "quiet reason" : "hidden-text"}>
        <WholeNames text={plainText(event.why)} />
      </span>
    </button>
  );
});

/** Only warnings and errors are colored. */
const TONES = { plain: "", ok: "", warn: "tone-warn", bad: "tone-bad" };
