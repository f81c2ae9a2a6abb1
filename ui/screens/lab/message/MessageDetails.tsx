import type { MessageView, RuleId, RuleView } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import type { ReactNode } from "react";
import { WhyButton } from "../../../controls/WhyButton.tsx";
import type { Selection } from "../../../page.ts";
import { useView } from "../../../pageContext.ts";
import { isOnStage } from "../../../route.ts";
import { hasTag } from "../../../script.ts";
import { Icon } from "../../../shared/glyph/Icon.tsx";
import { SourceLine, SourceLink } from "../../lesson/SourceLine.tsx";
import { missingReason } from "../selection.ts";
import { ComparedLogs } from "./ComparedLogs.tsx";
import { MessageFields } from "./MessageFields.tsx";
import { sourceOf } from "./ruleSources.ts";

/** A message's fields, the logs at both of its ends, and the rules by which its receiver decides. */
export function MessageDetails({ selection }: { readonly selection: Selection }): ReactNode {
  const message = useView((state) => state.message);
  const missing = useView((state) => missingReason(selection, state));
  const isEdited = useView(({ editedCode }) => editedCode !== null);
  const group = useView(({ world }) => world?.raft.followed?.group);
  const isAnswerHidden = useView((state) => isOnStage(state) && hasTag(state, "question"));
  if (message === null || message === "missing")
    return <p className="message-details quiet">{missing}</p>;
  const { name, flight, rules } = message;
  const compared = isAnswerHidden ? [] : (rules.find(({ isDeciding }) => isDeciding)?.fields ?? []);
  return (
    <div className="message-details">
      <MessageFields label="Fields" message={message} compared={compared}>
        {flight.term > 0 && flight.group === group ? (
          <WhyButton subject={`message:${flight.id}`} fact={`${flight.from} sent this ${name}`} />
        ) : null}
      </MessageFields>
      <ComparedLogs message={message} />
      {rules.length > 0 ? (
        <Rules message={message} isAnswerHidden={isAnswerHidden} />
      ) : isEdited ? (
        <p className="message-rules quiet">
          The code is edited, so the rules of the shipped code are hidden.
        </p>
      ) : null}
    </div>
  );
}

function Rules({
  message,
  isAnswerHidden,
}: {
  readonly message: MessageView;
  readonly isAnswerHidden: boolean;
}): ReactNode {
  const { flight, state, isPreview, rules, decision, response, departures } = message;
  const figure = flight.kind === "snapshot" ? 13 : 2;
  const when = isPreview
    ? "if delivered now"
    : state === "inFlight"
      ? "(pause for a preview)"
      : state === "delivered"
        ? "as applied"
        : "";
  return (
    <section className="message-rules" aria-label="Rules">
      <h2>
        <b>{flight.to}’s rules</b> {when} <small>Raft paper, Figure {figure}</small>
      </h2>
      <ol>
        {rules.map((rule) => (
          <Rule key={rule.id} rule={rule} isAnswerHidden={isAnswerHidden} />
        ))}
      </ol>
      <footer hidden={isAnswerHidden}>
        <p>
          {decision === null || flight.answer ? null : (
            <b>{response === null ? "No response" : "Response"}</b>
          )}
          {Object.entries(response ?? {}).map(([field, value]) => (
            <span key={field} translate="no">
              {" "}
              <code>{field}</code>{" "}
              <span className={value === false ? "tone-bad" : undefined}>{String(value)}</span>
            </span>
          ))}
        </p>
        {departures.length === 0 ? null : (
          <p className="quiet">
            Beyond Figure {figure}: {departures.join(" ")}
          </p>
        )}
      </footer>
    </section>
  );
}

function Rule({
  rule,
  isAnswerHidden,
}: {
  readonly rule: RuleView;
  readonly isAnswerHidden: boolean;
}): ReactNode {
  const { text, isInPaper, verdict, isDeciding, sentence } = rule;
  if (isAnswerHidden) return <li className={isInPaper ? "is-numbered" : undefined}>{text}</li>;
  return (
    <li className={`is-${verdict}${isInPaper ? " is-numbered" : ""}`} aria-current={isDeciding}>
      <p>
        {text} {isInPaper ? null : <small>Beyond Figure 2</small>}
      </p>
      <p className="rule-verdict">
        {verdict === "notReached" ? (
          "not reached"
        ) : (
          <>
            <span role="img" aria-label={verdict}>
              <Icon name={verdict === "passed" ? "check" : "bad"} />
            </span>
            {plainText(sentence)}
          </>
        )}
      </p>
      {isDeciding ? <Source rule={rule} /> : null}
    </li>
  );
}

/** The code uses etcd's names. */
const GLOSSES: Partial<Record<RuleId, string>> = {
  term: "m is the message, and r.term is currentTerm.",
  outdated: "m.index is prevLogIndex.",
  consistency: "m.index is prevLogIndex, and m.logTerm is prevLogTerm.",
  follow: "this.committed is commitIndex.",
  vote: "r.vote is votedFor, and m.from is candidateId.",
  upToDate: "lastIndex is lastLogIndex, and lastTerm is lastLogTerm.",
  commit: "“to” is the highest index on a majority, and “term” is currentTerm.",
  probe: "progress.match is matchIndex.",
};

function Source({ rule }: { readonly rule: RuleView }): ReactNode {
  const source = sourceOf(rule);
  return (
    <>
      <div className="rule-code" role="group" aria-label="Source code">
        {source.lines.map((line) => (
          <SourceLine key={line.number} line={line} />
        ))}
      </div>
      <p className="rule-gloss">
        <span>{GLOSSES[rule.id]}</span>{" "}
        <span translate="no">
          <SourceLink {...source} />
        </span>
      </p>
    </>
  );
}
