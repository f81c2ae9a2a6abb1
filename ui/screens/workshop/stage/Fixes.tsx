import type { Fix } from "@chronik/core/workshop";
import { Icon } from "../../../shared/glyph/Icon.tsx";
import { Diff } from "../code/Diff.tsx";
import { Prose } from "../Prose.tsx";
import { isRunning } from "../workshop.ts";
import type { Desk, Subject } from "../workshop.ts";
import { useWorkshop } from "../workshopContext.ts";
import { WorkshopIcon } from "../WorkshopIcon.tsx";
import { Coverage } from "./Coverage.tsx";
import { Heading } from "./Heading.tsx";
import { attemptAnnouncement, attemptMessage } from "./messages.ts";

export type FixSubject = Exclude<Subject, "editor" | "bug">;

interface FixesProps {
  readonly desk: Desk;
  readonly fixes: readonly Fix[];
  readonly onShowRun: (subject: FixSubject) => void;
}

/** A bug's attempted fixes, each with its own search. */
export function Fixes({ desk, fixes, onShowRun }: FixesProps) {
  const { dispatch } = useWorkshop();
  return (
    <div className="fix-cards">
      {fixes.map(({ title, about }, at) => {
        const subject: FixSubject = `fix ${at}`;
        const attempt = desk.attempts[subject];
        const isStop = isRunning(attempt);
        return (
          <section key={subject} aria-label={title}>
            <div>
              <h3>{title}</h3>
              <p className="quiet">
                <Prose text={about} />
              </p>
              <div className="stage-buttons">
                <button
                  type="button"
                  className="button"
                  onClick={() => dispatch(isStop ? { kind: "stop" } : { kind: "run", subject })}
                >
                  {isStop ? <WorkshopIcon name="stop" /> : <Icon name="play" />}
                  {isStop ? "Stop" : "Run this fix"}
                </button>
                {attempt?.update?.kind === "failed" ? (
                  <button type="button" className="button" onClick={() => onShowRun(subject)}>
                    Show the failing run
                  </button>
                ) : null}
              </div>
              {attempt === undefined ? null : (
                <Heading message={attemptMessage(attempt, subject)} />
              )}
              {attempt?.counterexample === null ? <Coverage attempt={attempt} /> : null}
              <div className="hidden-text" role="status">
                {attemptAnnouncement(attempt, subject)}
              </div>
            </div>
            <div className="work-code">
              <Diff edit={desk.variants[subject] ?? {}} label="Fix" bug={desk.variants.bug} />
            </div>
          </section>
        );
      })}
    </div>
  );
}
