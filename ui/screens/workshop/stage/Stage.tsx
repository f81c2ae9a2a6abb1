import { Icon } from "../../../shared/glyph/Icon.tsx";
import { usePage } from "../../../pageContext.ts";
import { Prose } from "../Prose.tsx";
import { deskSubject } from "../workshop.ts";
import type { Desk } from "../workshop.ts";
import { useWorkshop } from "../workshopContext.ts";
import { Fixes } from "./Fixes.tsx";
import type { FixSubject } from "./Fixes.tsx";
import { Heading } from "./Heading.tsx";
import { Introduction } from "./Introduction.tsx";
import type { Message } from "./messages.ts";
import { Result } from "./Result.tsx";
import { StagedResult } from "./StagedResult.tsx";
import { workshopAddress } from "../../learn/lessonAddress.ts";

/** The result of the code in the work column, the attempted fixes, or the failing run of one fix. */
export type StageView = "result" | "fixes" | FixSubject;

interface StageProps {
  readonly desk: Desk;
  readonly view: StageView;
  readonly isStacked: boolean;
  readonly onView: (view: StageView) => void;
}

/** Everything that the Workshop has to say appears here; code stays in the work column. */
export function Stage(props: StageProps) {
  return (
    // The stage scrolls, so the keyboard must be able to reach it.
    <section className="workshop-stage" aria-label="Result" tabIndex={0}>
      <Contents {...props} />
    </section>
  );
}

function Contents({ desk, view, isStacked, onView }: StageProps) {
  const { dispatch } = useWorkshop();
  const { task, mode, attempts } = desk;
  const show = (to: StageView): void => {
    onView(to);
    focusStage();
    // Running a fix may have interrupted the bug's own run.
    if (to === "result" && attempts.bug?.update?.kind === "aborted") {
      dispatch({ kind: "run", subject: "bug" });
    }
  };
  const link = (to: StageView, label: string) => (
    <button type="button" className="workshop-link" onClick={() => show(to)}>
      {label}
    </button>
  );
  if (task.kind === "described") {
    return (
      <>
        <Heading message={DESCRIBED} />
        <div className="stage-body stage-prose">
          {task.paragraphs.map((paragraph, at) => (
            <p key={at}>
              <Prose text={paragraph} />
            </p>
          ))}
        </div>
      </>
    );
  }
  if (mode === "untrusted") return <Consent task={task.id} />;
  if ("stages" in task) return <StagedResult desk={desk} task={task} />;
  const fixes = task.kind === "bug" ? (task.fixes ?? []) : [];
  if (view === "fixes") {
    return (
      <>
        <Heading message={FIXES} aside={link("result", "Back to the bug")} />
        <Fixes desk={desk} fixes={fixes} onShowRun={show} />
      </>
    );
  }
  // The bug's run stays beside the editor until the user runs their own code.
  const keepsBug = attempts.editor === undefined && attempts.bug?.update?.kind === "failed";
  const subject = view !== "result" ? view : keepsBug ? "bug" : deskSubject(desk);
  const attempt = attempts[subject];
  if (attempt === undefined) return <Introduction task={task} />;
  const offersFixes = mode === "reading" && fixes.length > 0;
  const aside = offersFixes
    ? link("fixes", view === "result" ? "Compare the attempted fixes" : "Back to the fixes")
    : null;
  return (
    <Result
      key={subject}
      desk={desk}
      attempt={attempt}
      subject={subject}
      isStacked={isStacked}
      aside={aside}
    />
  );
}

/** For buttons that replace the stage's contents, and themselves with them. */
function focusStage(): void {
  const stage = document.querySelector<HTMLElement>(".workshop-stage");
  stage?.focus({ preventScroll: true });
  // The stage scrolls by itself beside the work column, and with the page below it.
  stage?.scrollTo(0, 0);
  if (stage !== null && stage.getBoundingClientRect().top < 0) stage.scrollIntoView();
}

function Consent({ task }: { task: string }) {
  const page = usePage();
  const { dispatch } = useWorkshop();
  const run = (): void => {
    dispatch({ kind: "trustAndRun" });
    focusStage();
  };
  return (
    <>
      <Heading message={UNTRUSTED} />
      <div className="stage-body stage-buttons">
        <button type="button" className="button large primary" onClick={run}>
          <Icon name="play" /> Run this code
        </button>
        <button
          type="button"
          className="button large"
          onClick={() => page.dispatch({ kind: "navigate", to: workshopAddress(task) })}
        >
          Discard
        </button>
      </div>
    </>
  );
}

const UNTRUSTED: Message = {
  status: "link",
  kicker: "Not run yet",
  title: "This link contains someone else’s code",
  detail:
    "Read it before you run it. It will run in a sandbox, with no access to the network or your saved work.",
};

const DESCRIBED: Message = {
  status: "none",
  kicker: "In words",
  title: "This bug cannot be played",
  detail: "No small edit of this code reproduces it.",
};

const FIXES: Message = {
  status: "none",
  kicker: "Attempted fixes",
  title: "Which fix is correct?",
  detail: "Each diff changes the code with the bug. Run them to find out.",
};
