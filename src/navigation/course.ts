import type { Actor } from "xstate";
import { FIRST_VISIT } from "../../ui/screens/learn/firstVisit.ts";
import {
  indexAddress,
  lessonAddress,
  workshopAddress,
} from "../../ui/screens/learn/lessonAddress.ts";
import type { Intent, PageState, WorkshopRoute } from "../../ui/page.ts";
import type { LessonOpening } from "../lessons/openLesson.ts";
import type { LessonPlayer } from "../lessons/play/lessonPlayer.ts";
import { requestFromUrl } from "./load.ts";
import type { LoadedNodeRun, PageRequest, WorkshopRequest } from "./load.ts";
import type { playbackMachine } from "../machines/playback.ts";
import type { Player } from "../playback/player.ts";
import { storeDensity, storeLessonProgress, withStoredProgress } from "../app/settings.ts";
import type { PageStore } from "../app/store.ts";
import { isCovered } from "../../ui/shared/isCovered.ts";

/** Whatever is opened from the current URL replaces its history entry; anything else adds one. */
export type HistoryMethod = "replaceState" | "pushState";

export type CourseIntent = Extract<
  Intent,
  {
    kind:
      | "openLesson"
      | "openLessonLink"
      | "openWorkshop"
      | "lesson"
      | "showLessons"
      | "setProjected"
      | "setDensity";
  }
>;

interface CourseParts {
  readonly store: PageStore;
  readonly playback: Actor<typeof playbackMachine>;
  readonly player: Player;
  readonly open: (request: PageRequest | WorkshopRequest) => void;
}

/** Moves between the index, lessons, their steps and the Workshop, and updates the URL and the stored progress. */
export class Course {
  readonly #parts: CourseParts;
  #open: { readonly opened: LessonOpening; readonly player: LessonPlayer } | null = null;
  /** The URL and title of the page that another screen covers. The URL is null if there is no such page. */
  #covered: { readonly address: string | null; readonly title: string } = {
    address: "",
    title: "",
  };

  constructor(parts: CourseParts) {
    this.#parts = parts;
  }

  get lesson(): LessonPlayer | null {
    return this.#open?.player ?? null;
  }

  handle(intent: CourseIntent): void {
    const { store, open } = this.#parts;
    switch (intent.kind) {
      case "lesson":
        return this.lesson?.handle(intent.intent);
      case "openLesson":
        return open({ kind: "openLesson", search: this.#addressOf(intent.name, "1") });
      case "openLessonLink":
        return open(requestFromUrl({ search: intent.search, hash: "" }, "story"));
      case "openWorkshop":
        return open({ kind: "openWorkshop", route: { task: intent.task, hash: "" } });
      case "showLessons":
        return intent.isShown ? this.showIndex("pushState") : this.#uncover("pushState");
      case "setProjected":
        store.change({ isProjected: intent.isProjected });
        return this.#keepInAddress("replaceState");
      case "setDensity":
        return this.#setDensity(intent.density);
    }
  }

  /** Starts a lesson whose `opening` has just been opened. */
  start(opened: LessonOpening, isIndex: boolean, method: HistoryMethod): void {
    const { name, position, classList, isProjected, problem } = opened;
    const { store } = this.#parts;
    store.change({ density: "story", isProjected, classList, problem });
    const by = method === "pushState" ? "press" : "url";
    const player = new opened.Player(opened, position, by, {
      ...this.#parts,
      onMoved: (isAutomatic) => this.#keepInAddress(isAutomatic ? "replaceState" : "pushState"),
      onSolved: () => this.#noteProgress(name, "done"),
    });
    this.#open = { opened, player };
    if (isIndex) return this.showIndex("replaceState", opened.paper);
    this.#noteProgress(name, "begun");
    if (problem !== null) this.#keepInAddress("replaceState");
  }

  /**
   * Shows the index or another step without reopening the lesson, which would forget the user's predictions.
   * Returns false if that is not possible.
   */
  revisit(wanted: LessonOpening, isIndex: boolean, method: HistoryMethod): boolean {
    const { store } = this.#parts;
    if (this.#open === null || wanted.problem !== null) return false;
    if (isIndex) {
      store.change({ classList: wanted.classList, problem: null });
      this.showIndex(method, wanted.paper);
      return true;
    }
    if (method === "pushState" || lessonViewKey(wanted) !== lessonViewKey(this.#open.opened))
      return false;
    const { classList, isProjected, opening } = wanted;
    store.change({ classList, isProjected, embed: opening.presentation?.embed ?? null });
    store.change({ ...UNCOVERED, problem: null });
    document.title = pageTitle(opening.title);
    this.#open.player.visit(wanted.position);
    return true;
  }

  close(): void {
    this.#open = null;
    this.#parts.player.stopAt(null);
    this.#parts.store.change({
      lesson: null,
      ...UNCOVERED,
      classList: null,
      isProjected: false,
    });
  }

  showIndex(method: HistoryMethod, paper: PageState["paper"] = null): void {
    const { store } = this.#parts;
    this.#cover({ density: "story", showsLessons: true, paper });
    this.#navigate(method, indexAddress(store.pending().classList, paper));
    document.title = pageTitle(paper === null ? "Lessons" : PAPER_TITLES[paper]);
  }

  showWorkshop(workshop: WorkshopRoute, method: HistoryMethod): void {
    this.#cover({ workshop, problem: null, toast: null });
    this.#navigate(method, workshopAddress(workshop.task) + workshop.hash);
  }

  /** A file that is not on the page's server has no URL, but Back still closes it. */
  showNodeRun({ nodeRun, name, address }: LoadedNodeRun, method: HistoryMethod): void {
    this.#cover({ nodeRun, problem: null, toast: null });
    if (address !== null) this.#covered = { address: null, title: "" };
    const isOtherFile = /[?&]file=/.test(location.search);
    history[method](null, "", address ?? (isOtherFile ? location.pathname : location.href));
    document.title = pageTitle(name);
  }

  #isCovered(): boolean {
    return isCovered(this.#parts.store.pending());
  }

  /** Pauses the run, and shows another screen in its place. */
  #cover(screen: Partial<PageState>): void {
    const { store, playback } = this.#parts;
    if (!this.#isCovered()) {
      this.#covered = { address: location.search + location.hash, title: document.title };
    }
    playback.send({ type: "pause" });
    store.change({ ...UNCOVERED, ...screen, isProjected: false, embed: null });
  }

  #uncover(method: HistoryMethod): void {
    const { store, open } = this.#parts;
    if (!this.#isCovered()) return;
    const { address } = this.#covered;
    // A Workshop that was opened by its URL covers no run.
    if (address === null || (this.lesson === null && /[?&]workshop\b/.test(address))) {
      return open({ kind: "openAddress", search: "", hash: "" });
    }
    const classList = this.#open?.opened.classList ?? null;
    store.change({ ...UNCOVERED, classList });
    if (this.lesson === null) this.#navigate(method, address || location.pathname);
    else this.#keepInAddress(method);
    document.title = this.#covered.title;
    this.lesson?.resume();
  }

  #setDensity(density: PageState["density"]): void {
    const { store, open } = this.#parts;
    const { isProjected, lesson } = store.pending();
    storeDensity(density);
    store.change({ density });
    // The Lab starts with the default scenario, unless the first visit's run has become the user's own.
    const isOwn = lesson?.phase === "exercise" || lesson?.phase === "astray";
    if (density === "lab" && lesson?.name === FIRST_VISIT.name && !isOwn) {
      return open({ kind: "openAddress", search: "", hash: "" });
    }
    this.#uncover("pushState");
    if (isProjected) this.handle({ kind: "setProjected", isProjected: false });
  }

  #keepInAddress(method: HistoryMethod): void {
    const { lesson } = this;
    if (lesson === null || this.#isCovered()) return;
    this.#navigate(method, this.#addressOf(lesson.name, lesson.step));
  }

  #navigate(method: HistoryMethod, address: string): void {
    // An embedded lesson shares its history with the page around it.
    const isEmbedded = this.#parts.store.pending().embed !== null;
    const isSame = address === location.search + location.hash;
    history[isEmbedded || isSame ? "replaceState" : method](null, "", address);
  }

  /** A lesson's URL in the current view. */
  #addressOf(name: string, step: string): string {
    const { embed, isProjected } = this.#parts.store.pending();
    const classList = this.#open?.opened.classList ?? null;
    const view = embed !== null ? "embed" : isProjected ? "projector" : "page";
    const theme = this.#open?.opened.opening.presentation?.theme ?? null;
    return (
      lessonAddress(name, { view, step, classList }) + (theme === null ? "" : `&theme=${theme}`)
    );
  }

  #noteProgress(name: string, state: "begun" | "done"): void {
    const { store } = this.#parts;
    const lessonProgress = withStoredProgress(store.pending().lessonProgress, { [name]: state });
    storeLessonProgress(lessonProgress);
    store.change({ lessonProgress });
  }
}

const UNCOVERED = { showsLessons: false, workshop: null, nodeRun: null } as const;

const PAPER_TITLES = { notes: "Teaching notes", handout: "Handout" } as const;

export const pageTitle = (title: string): string => `${title} · Chronik Playground`;

/** Everything about a lesson's URL that is fixed once the lesson is open. */
const lessonViewKey = ({ name, classList, isProjected, opening }: LessonOpening): string =>
  JSON.stringify([name, classList, isProjected, opening.presentation?.theme]);
