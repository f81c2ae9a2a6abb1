import type { ReactNode } from "react";
import { presentCommand } from "../../controls/command/pageCommands.ts";
import { leaveSelection, perform } from "../../controls/command/perform.ts";
import { opensMenu } from "../../controls/gesture/overlay.ts";
import { playIntent } from "../../controls/time/playButton.ts";
import type { PageState } from "../../page.ts";
import { usePage, useView } from "../../pageContext.ts";
import { hasTag } from "../../script.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { isPlaying } from "../../shared/isPlaying.ts";
import { Actions } from "../lab/Actions.tsx";
import { ProduceForm } from "../lab/ProduceForm.tsx";
import { FIRST_VISIT } from "../learn/firstVisit.ts";
import { Markup } from "../lesson/Markup.tsx";
import { Rounds } from "../lesson/Rounds.tsx";

/** The way out, the lessons, the actions, and Back and Forward. */
export function StageBar(): ReactNode {
  const page = usePage();
  const { dispatch, store } = page;
  const stage = useView((state) => state.stage);
  const position = useView(({ script }) => script?.position);
  const isOffScript = useView((state) => hasTag(state, "offScript"));
  const title = useView(({ scenario, lesson }) =>
    lesson?.title === "" ? FIRST_VISIT.title : scenario.title,
  );
  const hasRun = useView((state) => !hasTag(state, "noRun"));
  const exit = useView((state) => presentCommand(state).name);
  return (
    <section className="stage-bar" aria-label="Lecture">
      <button
        type="button"
        className="button bare"
        aria-label={exit}
        title={exit}
        onClick={() => perform(presentCommand(store.getState()), page)}
      >
        <Icon name="bad" />
      </button>
      <button className="button bare stage-title" title="Lessons" {...opensMenu("lecture:lessons")}>
        <span>{title}</span> <Icon name="down" />
      </button>
      {isOffScript ? (
        <button
          type="button"
          className="button"
          aria-keyshortcuts="Home"
          onClick={() => dispatch({ kind: "stage", move: "script" })}
        >
          Back to the script
        </button>
      ) : position ? (
        <span className="stage-position">
          {position.at + 1} of {position.count}
        </span>
      ) : null}
      <div className="stage-actions">{hasRun ? <WhatIf /> : null}</div>
      <button
        type="button"
        className="button stage-back"
        aria-keyshortcuts="PageUp"
        aria-disabled={stage?.canGoBack !== true}
        onClick={() => dispatch({ kind: "stage", move: "back" })}
      >
        <Icon name="send" /> Back
      </button>
      <button
        type="button"
        className="button primary stage-forward"
        aria-keyshortcuts="PageDown"
        aria-disabled={stage?.forwardLabel === null}
        onClick={() => dispatch({ kind: "stage", move: "forward" })}
      >
        <span>
          <Markup text={stage?.forwardLabel ?? "Forward"} />
        </span>{" "}
        <Icon name="send" />
      </button>
    </section>
  );
}

/** The scenes that draw a record outside a Raft group. */
const WITH_RECORDS = new Set(["board", "partition", "disk"]);

const WITH_READS = new Set(["log", "history"]);

const takesRecords = ({ lesson, followed, world }: PageState): boolean =>
  lesson === null ||
  followed !== null ||
  (WITH_RECORDS.has(lesson.scene.spec.kind) && world?.partitionNames.length !== 0);

/** The actions with which a teacher leaves the script, or solves the exercise. */
function WhatIf(): ReactNode {
  const page = usePage();
  const { dispatch, store } = page;
  const isLesson = useView(({ lesson }) => lesson !== null);
  const isStill = useView((state) => hasTag(state, "still"));
  const isExercise = useView((state) => hasTag(state, "exercise"));
  const selected = useView(({ selection }) => selection?.kind);
  const isManual = useView(({ world }) => world?.raft.followed?.isManual === true);
  const hasRecords = useView(takesRecords);
  const showsReads = useView(({ lesson }) => WITH_READS.has(lesson?.scene.spec.kind ?? "log"));
  const plays = useView(isPlaying);
  const hasTime = !isManual && !isStill;
  // Forward leaves an exercise, so its rounds need a button of their own.
  const hasRounds = isManual && isExercise;
  return (
    <>
      {selected === "message" ? (
        <Actions />
      ) : selected === "why" || !hasRecords ? null : (
        <ProduceForm hasFields={false} />
      )}
      {selected !== undefined && !(selected === "log" && isManual && !isLesson) ? (
        <button
          type="button"
          className="button"
          aria-keyshortcuts="Escape"
          onClick={() => leaveSelection(page)}
        >
          Close
        </button>
      ) : hasRounds ? (
        <Rounds />
      ) : isManual && showsReads ? (
        <button className="button" {...opensMenu("lecture:reads")}>
          Read
        </button>
      ) : null}
      {hasTime ? (
        <button
          type="button"
          className="button"
          aria-label={plays ? "Pause" : "Play"}
          onClick={() => dispatch(playIntent(store.getState()))}
        >
          <Icon name={plays ? "pause" : "play"} />
        </button>
      ) : null}
      <button className="button" aria-label="More actions" {...opensMenu("lecture:actions")}>
        <Icon name="more" />
      </button>
    </>
  );
}
