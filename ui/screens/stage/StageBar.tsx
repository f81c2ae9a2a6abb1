import type { ReactNode } from "react";
import { presentCommand } from "../../controls/command/pageCommands.ts";
import { leaveSelection, perform } from "../../controls/command/perform.ts";
import { opensMenu } from "../../controls/gesture/overlay.ts";
import { playIntent } from "../../controls/time/playButton.ts";
import type { PageState } from "../../page.ts";
import { usePage, useView } from "../../pageContext.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { isPlaying } from "../../shared/isPlaying.ts";
import { Actions } from "../lab/Actions.tsx";
import { ProduceForm } from "../lab/ProduceForm.tsx";
import { FIRST_VISIT } from "../learn/firstVisit.ts";
import { Markup } from "../lesson/Markup.tsx";
import { Rounds } from "../lesson/Rounds.tsx";
import { scriptOf } from "../notes/notes.ts";

/** The way out, the lessons, the actions, and Back and Forward. */
export function StageBar(): ReactNode {
  const page = usePage();
  const { dispatch, store } = page;
  const stage = useView((state) => state.stage);
  const lesson = useView((state) => state.lesson);
  const notes = useView(scriptOf);
  const title = useView(({ scenario }) => scenario.title);
  const hasRun = lesson?.phase !== "experiment" && !(lesson?.isEnd && lesson.phase === "result");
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
        <span>{lesson?.title === "" ? FIRST_VISIT.title : title}</span> <Icon name="down" />
      </button>
      {(lesson ?? notes)?.phase === "offScript" ? (
        <button
          type="button"
          className="button"
          aria-keyshortcuts="Home"
          onClick={() => dispatch({ kind: "stage", move: "script" })}
        >
          Back to the script
        </button>
      ) : notes !== null ? (
        <span className="stage-position">
          {notes.at + 1} of {notes.list.length}
        </span>
      ) : lesson !== null && lesson.step < lesson.stepCount && !lesson.isEnd ? (
        <span className="stage-position">
          {lesson.step + 1} of {lesson.stepCount}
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
  const phase = useView(({ lesson }) => lesson?.phase);
  const selected = useView(({ selection }) => selection?.kind);
  const isManual = useView(({ world }) => world?.raft.followed?.isManual === true);
  const hasRecords = useView(takesRecords);
  const showsReads = useView(({ lesson }) => WITH_READS.has(lesson?.scene.spec.kind ?? "log"));
  const plays = useView(isPlaying);
  // At a question or a result, only Forward moves time.
  const hasTime = !isManual && phase !== "predict" && phase !== "result";
  // Forward leaves an exercise, so its rounds need a button of their own.
  const hasRounds = isManual && phase === "exercise";
  return (
    <>
      {selected === "message" ? (
        <Actions />
      ) : selected === "why" || !hasRecords ? null : (
        <ProduceForm hasFields={false} />
      )}
      {selected !== undefined && !(selected === "log" && isManual && phase === undefined) ? (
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
