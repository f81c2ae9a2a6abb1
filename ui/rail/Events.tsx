import type { EventView } from "@chronik/core/view";
import { memo, useState } from "react";
import type { KeyboardEvent } from "react";
import { useBrush } from "../shared/brush.ts";
import { plainText } from "../shared/glyph/Rich.tsx";
import { CheckField } from "../controls/form/fields.tsx";
import { WholeNames } from "../shared/glyph/WholeNames.tsx";
import { isScrubbing } from "../shared/isScrubbing.ts";
import { EVENT_SEARCH } from "../controls/focusTargets.ts";
import { usePage, useView } from "../pageContext.ts";
import { storedChoice } from "../shared/storedChoice.ts";
import { eventsWith } from "./eventSearch.ts";
import { isKeyEvent, keyEvents } from "./keyEvents.ts";

/** The Playwright fixture sets this key. */
const routineEvents = storedChoice("chronik.routineEvents", ["off", "on"]);

const NO_EVENTS: readonly EventView[] = [];
const SHOWN_MAX = 60;
/** While scrubbing, only the visible rows are rendered. */
const DRAGGED_MAX = 12;

/** The event list, newest first. Clicking an event jumps to it. A search includes routine events. */
export function Events() {
  const events = useView((state) => state.world?.events ?? NO_EVENTS);
  const [text, setText] = useState("");
  const showsAll = routineEvents.use() === "on";
  const found = text === "" && !showsAll ? keyEvents(events) : eventsWith(text, events);
  const shownMax = useView(isScrubbing) ? DRAGGED_MAX : SHOWN_MAX;
  return (
    <section className="events" aria-label="What happened" onKeyDown={walkRows}>
      <div className="events-head">
        <h2>What happened</h2>
        <input
          id={EVENT_SEARCH}
          type="search"
          aria-label="Find an event"
          aria-keyshortcuts="/"
          placeholder="Find  /"
          autoComplete="off"
          value={text}
          onChange={(change) => setText(change.target.value)}
        />
      </div>
      {found.length === 0 && text !== "" ? (
        <p className="small quiet" role="status">
          None of the last {events.length} events match “{text}”.
        </p>
      ) : null}
      <ol>
        {found
          .slice(-shownMax)
          .toReversed()
          .map((event, at) => (
            <Row key={event.id} event={event} isExplained={at === 0} />
          ))}
      </ol>
      <CheckField
        label="show routine events"
        title="Also lists votes, proposals, commits and requests"
        checked={showsAll}
        onChange={(isOn) => routineEvents.set(isOn ? "on" : "off")}
      />
    </section>
  );
}

/** Up and Down move the focus through the search field and the rows. */
function walkRows(event: KeyboardEvent<HTMLElement>): void {
  const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
  if (step === 0 || !(event.target instanceof HTMLElement)) return;
  const stops = [
    ...event.currentTarget.querySelectorAll<HTMLElement>("[type=search], li > button"),
  ];
  const next = stops[stops.indexOf(event.target) + step];
  if (next === undefined) return;
  event.preventDefault();
  next.focus();
}

/** Only the top row has room for its reason; jumping to an event brings it there. */
const Row = memo(function Row({ event, isExplained }: { event: EventView; isExplained: boolean }) {
  const { dispatch } = usePage();
  const subject = event.what.find((part) => part.ref !== null)?.ref ?? `event:${event.id}`;
  const { lit, brush } = useBrush(subject);
  return (
    <li>
      <button
        type="button"
        className={lit ? "lit" : ""}
        title={isExplained ? undefined : plainText(event.why)}
        onClick={() => dispatch({ kind: "seek", atUs: event.atUs })}
        {...brush}
      >
        <time>{(event.atUs / 1e6).toFixed(3)}</time>
        <span className={isKeyEvent(event) ? TONES[event.tone] : "quiet"}>
          <WholeNames text={plainText(event.what)} />
        </span>
        <span className={isExplained ? "quiet reason" : "hidden-text"}>
          <WholeNames text={plainText(event.why)} />
        </span>
      </button>
    </li>
  );
});

/** Only warnings and errors are colored. */
const TONES = { plain: "", ok: "", warn: "tone-warn", bad: "tone-bad" };
