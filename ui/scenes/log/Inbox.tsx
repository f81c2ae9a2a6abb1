import type { FlightView } from "@chronik/core/view";
import { flightLabel } from "@chronik/core/view";
import { groups } from "d3-array";
import type { ReactNode } from "react";
import { messagesTo } from "../../controls/command/raftGroupCommands.ts";
import { opensMenu } from "../../controls/gesture/overlay.ts";
import { usePage } from "../../pageContext.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { useList } from "../../shared/hooks/useList.ts";
import { messageNoun, shortTitle } from "../board/labels.ts";
import { messageHue } from "../marks/hues.ts";
import { Fitting, Label, Line, Span } from "../marks/Label.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { voteText } from "./labWords.ts";
import type { RowParts } from "./LogGuides.tsx";

/** A node's waiting messages and cut links, and what it has just decided. */
export function Inbox({ row, layout: { notes, isStacked, rowTop, pitch } }: RowParts): ReactNode {
  const { small } = useSceneBox();
  const { name, note, cutFrom, lostMessages, term, title } = row;
  const messages = useList((state) =>
    messagesTo(name, state).filter(({ heldAtUs }) => heldAtUs !== null),
  );
  const kinds = groups(messages, messageNoun).map(([, alike]) => alike);
  const hasLosses = cutFrom.length > 0 || lostMessages !== null;
  const room = notes.width > 14 * small && !hasLosses ? 2 : 1;
  const chips = kinds.length > room ? [messages] : kinds;
  const hasChips = chips.length > 0 || hasLosses;
  const isOneLine = isStacked || (hasChips && pitch < 2.9 * small);
  const status = `${title}, term ${term}`;
  return (
    <Label
      // The wordings are fitted anew for other messages.
      key={messages.map(({ id }) => id).join()}
      {...notes}
      y={isStacked ? rowTop / 2 : rowTop + pitch / 2}
      className={`log-inbox${isStacked ? " is-stacked" : note !== null && hasChips ? " has-note" : ""}`}
    >
      {isOneLine || note === null ? null : <Span tone={note.tone}>{note.title}</Span>}
      <Line>
        {isStacked ? (
          <Span tone="quiet">
            <Fitting texts={[status + voteText(row), status, `term ${term}`]} />
          </Span>
        ) : null}
        {cutFrom.length === 0 ? null : (
          <button
            className="log-chip mark-warn"
            aria-label={`${name} is cut off from ${cutFrom.join(", ")}`}
            {...opensMenu(`link:${cutFrom[0]}>${name}`)}
          >
            <Icon name="scissors" />
            <Fitting texts={[`from ${cutFrom.join(", ")}`, cutFrom.join(" "), ""]} />
          </button>
        )}
        {chips.map((alike) => (
          <Chip key={alike[0]!.id} messages={alike} />
        ))}
        {lostMessages === null ? null : (
          <span className="log-chip is-lost">
            <Fitting texts={[`lost: ${lostMessages}`, "lost"]} />
          </span>
        )}
        {isOneLine && note !== null ? (
          <Span tone={note.tone}>
            <Fitting texts={[note.title, ""]} after={2} />
          </Span>
        ) : null}
      </Line>
    </Label>
  );
}

/** One message opens its rules, and several open the inbox's menu. */
function Chip({ messages }: { readonly messages: readonly FlightView[] }): ReactNode {
  const { dispatch } = usePage();
  const first = messages[0]!;
  const { id, kind, from, to } = first;
  const noun = new Set(messages.map(messageNoun)).size === 1 ? messageNoun(first) : "message";
  const count = messages.length;
  const look = {
    className: messages.every(({ answer }) => answer) ? "log-chip" : "log-chip is-request",
    style: { color: `var(--message-${messageHue(kind)})` },
  };
  return count > 1 ? (
    <button {...look} aria-label={`${count} ${noun}s for ${to}`} {...opensMenu(`inbox:${to}`)}>
      <Fitting texts={[`${count} ${noun}s`, `${count} ${noun.split(" ").at(-1)}s`]} />
    </button>
  ) : (
    <button
      {...look}
      type="button"
      aria-label={flightLabel(first)}
      data-ref={`message:${id}`}
      onClick={() => dispatch({ kind: "select", selection: { kind: "message", message: id } })}
    >
      <Fitting texts={[`${shortTitle(first)} from ${from}`, shortTitle(first), noun]} />
    </button>
  );
}
