import { useMemo } from "react";
import type { ReactNode } from "react";
import { HiddenEvents } from "../../controls/time/Events.tsx";
import type { PageState } from "../../page.ts";
import { PageProvider, usePage, useView } from "../../pageContext.ts";
import type { PagePort } from "../../pageContext.ts";
import { hasTag } from "../../script.ts";
import { Scene } from "../../scenes/Scene.tsx";
import { Subject } from "../lab/Subject.tsx";
import { stepName } from "../lesson/heading.ts";
import { BlankScreen } from "./BlankScreen.tsx";
import { EndingSlide, endingOf } from "./EndingSlide.tsx";
import { Enlarged } from "./Enlarged.tsx";
import { StageBar } from "./StageBar.tsx";
import { StageWords } from "./StageWords.tsx";
import "./stage.css";
import "./stageWords.css";
import "./stageTools.css";

const TABLE = { spec: { kind: "log" }, before: null, earlier: [], isAnswerHidden: false } as const;

/** The selections that have a layout for large type. */
const LARGE = new Set(["message", "ready", "disk", "partition", "group", "transaction", "writes"]);

interface StageProps {
  /** The picture of a lesson's experiment, which is downloaded separately. */
  readonly experiment?: ReactNode;
}

/** A lesson or the Lab in large type: the words, a picture, and the presenter's buttons. */
export function Stage({ experiment }: StageProps): ReactNode {
  const page = usePage();
  const steadyPage = useMemo(() => withoutOpenings(page), [page]);
  const isBusy = useView(
    (state) =>
      state.stage == null ||
      state.loading !== null ||
      state.playback.isActing === true ||
      hasTag(state, "loading") ||
      (hasTag(state, "playing") && state.lesson?.isManual === true),
  );
  const hasOwnSign = useView(
    ({ playback, loading }) => playback.isMoving === true || loading !== null,
  );
  const name = useView(({ lesson }) => lesson?.name);
  const step = useView(({ lesson }) => lesson && stepName(lesson));
  const hasEvents = useView(({ selection }) => selection?.kind === "events");
  return (
    <main className="stage-screen" data-lesson={name} data-step={step} aria-busy={isBusy}>
      <PageProvider value={steadyPage}>
        <Slide experiment={experiment} />
        <StageBar />
      </PageProvider>
      {hasEvents ? null : <HiddenEvents />}
      {isBusy && !hasOwnSign ? <p className="loading-note">Loading…</p> : null}
      <BlankScreen />
    </main>
  );
}

/** Keeps the last slide on screen until the next lesson has its first, so that nothing flashes between them. */
function withoutOpenings(page: PagePort): PagePort {
  let shown = page.store.getState();
  const getState = (): PageState => {
    const state = page.store.getState();
    if (state.lesson?.phase !== "opening") shown = state;
    return shown;
  };
  return { ...page, store: { ...page.store, getState } };
}

function Slide({ experiment }: StageProps): ReactNode {
  const scene = useView(({ lesson }) => lesson?.scene);
  const ending = useView(endingOf);
  const kind = useView(pictureOf);
  return (
    <>
      <StageWords />
      <div className="stage-picture">
        {kind === "none" ? (
          ending && <EndingSlide {...ending} />
        ) : kind === "experiment" ? (
          experiment
        ) : kind === "log" ? (
          <Scene {...TABLE} />
        ) : kind === "lesson" ? (
          scene?.before && <Scene {...scene} />
        ) : LARGE.has(kind) ? (
          <Subject />
        ) : (
          <Enlarged hasRing={kind === "board"} />
        )}
      </div>
    </>
  );
}

function pictureOf(state: PageState): string {
  const { selection, world, lesson, followed } = state;
  if (selection !== null) return selection.kind;
  if (lesson === null) return world !== null && !world.raft.followed?.isManual ? "board" : "log";
  const { isEnd, scene } = lesson;
  if (hasTag(state, "noRun")) return isEnd ? "none" : "experiment";
  // The ring has no logs, so a teacher's record needs the table.
  const hasOwnRecord =
    hasTag(state, "offScript") && world?.sent.length !== scene.before?.sent.length;
  return hasOwnRecord && followed !== null && scene.spec.kind === "cluster" ? "log" : "lesson";
}
