import { waitFor } from "xstate";
import type { ProblemState } from "../../ui/page.ts";
import { classListOf, isInLab, isRecording, showsRun } from "../../ui/route.ts";
import type { Destination, Route } from "../../ui/route.ts";
import { FIRST_VISIT } from "../../ui/screens/learn/firstVisit.ts";
import { readHome, showTheme, storeHome } from "../app/settings.ts";
import type { PageStore } from "../app/store.ts";
import { stepName } from "../lessons/lessonLink.ts";
import type { LessonOpening } from "../lessons/openLesson.ts";
import { downloadFailed } from "../run/failure.ts";
import { asLeft, atTime } from "../run/openRun.ts";
import type { OpenRun } from "../run/openRun.ts";
import type { Runner } from "../run/runner.ts";
import { remember } from "../session/remember.ts";
import { parseAddress } from "../share/address.ts";
import { defaultOpening } from "../share/opening.ts";
import {
  currentAddress,
  currentEntry,
  newId,
  readTime,
  storeTime,
  writeEntry,
  writeTitle,
} from "./history.ts";
import type { Entry, Move } from "./history.ts";
import { load } from "./load.ts";
import type { Loaded, PageRequest } from "./load.ts";
import { addressInView, formatRoute, parseRoute, routeOfRun, titleOf } from "./route.ts";
import type { ScreenRequest } from "./route.ts";

/** Owns the screen. Clicks, Back, Forward and Reload all arrive here. */
export class Navigator {
  readonly #store: PageStore;
  readonly #runner: Runner;
  /** The history entry that is on screen, which differs from the browser's while Back or Forward is loading. */
  #entryId = "";
  /** By run ID, with the most recently opened last. */
  readonly #runs = new Map<string, OpenRun>();
  /** By entry ID: the routes that hold more than their URLs. */
  readonly #routes = new Map<string, Route>();
  #reopen = (): void => this.#openRun({ opening: defaultOpening() }, "", "replace");

  constructor(store: PageStore, runner: Runner) {
    this.#store = store;
    this.#runner = runner;
  }

  /** Shows the browser's current entry, and resolves once its run, if any, has been sent to the worker. */
  async followHistory(): Promise<void> {
    const { search, hash } = parseAddress(location);
    const entry = currentEntry();
    writeEntry("replace", entry, search + hash);
    const route = this.#routes.get(entry?.id ?? "");
    const run = this.#runs.get(entry?.run ?? "");
    const isOpen = run !== undefined && run === this.#runner.usableRun;
    if (route !== undefined) this.#show(route, "replace");
    else if (run === undefined || run.lesson !== undefined || (run.live !== undefined && !isOpen)) {
      // The Lab never leaves its entry with the bare URL.
      this.open(parseRoute(search + hash, entry === null ? readHome() : "lesson"), "replace");
    } else if (isOpen) this.#revisit(run, search, "replace");
    else this.#openRun(asLeft(run), search, "replace", run.id);
    await waitFor(this.#runner.lifecycle, (state) => state.matches({ request: "idle" }));
  }

  navigate(to: Destination, move: Move): void {
    const { run, selector } = this.#runner;
    const state = this.#store.pending();
    if (typeof to === "string") return this.open(parseRoute(to, "lab"), move);
    if ("lesson" in to) return this.navigate(addressInView(to.lesson, "1", state, run), move);
    if (move === "replace") {
      // A screen that is still rendered may report a change after it was left.
      if (to.screen === state.route.screen)
        this.#store.change({ route: { ...state.route, ...to } });
      return this.#arrive("replace", false);
    }
    if (to.screen === "lab") return this.#enterLab();
    if (to.screen === "index")
      return this.#show(
        {
          classList: showsRun(state) ? (run?.lesson?.classList ?? null) : classListOf(state),
          ...to,
        },
        move,
      );
    if (to.screen === "lesson") storeHome("lesson");
    this.#show(to, move, () => selector.revisit(""));
  }

  open(request: PageRequest | ScreenRequest, move: Move): void {
    if (request.kind === "showScreen") {
      const { route, problem, theme } = request;
      if (theme !== null) showTheme(theme);
      return this.#show(route, move, () =>
        this.#store.change({ problem, ...(theme && { theme }) }),
      );
    }
    // The first screen downloads together with its run.
    if (this.#entryId === "" && request.kind === "openLesson")
      this.#store.change({ route: { screen: "lesson" } });
    this.#runner.lifecycle.send({
      type: "request",
      load: async (signal) => {
        const loaded = await load(request, this.#runner.liveHost).catch(() => null);
        const retry = (): void => this.open(request, move);
        if (loaded === null) return () => this.#stay(downloadFailed(retry), request, move);
        if (!loaded.ok) return () => this.#reject(loaded.problem, request, move);
        const { value } = loaded;
        if ("screen" in value) return () => this.#show(value, move);
        if (signal.aborted) value.live?.close();
        return () => this.#showLoaded(value, request, move);
      },
    });
  }

  /** Opens the current run again, after its worker or its report has failed. */
  reopen(): void {
    this.#reopen();
  }

  /** Writes the screen's URL and title. Call after any change that they describe. */
  record(move: Move): void {
    const state = this.#store.pending();
    const address = formatRoute(state, this.#runner.run);
    const current = currentEntry();
    const isFollowing = this.#runner.lifecycle.getSnapshot().matches({ request: "loading" });
    if (address === null || (isFollowing && current?.id !== this.#entryId)) return;
    const run = showsRun(state) ? this.#runner.run : null;
    const runId = run?.id ?? null;
    const isSame = address === currentAddress() && runId === current?.run && !isRecording(state);
    // An embedded page shares its history with the page around it.
    const isNew = move === "push" && !isSame && (run === null || state.embed === null);
    this.#entryId = isNew ? newId() : (current?.id ?? newId());
    writeEntry(isNew ? "push" : "replace", { id: this.#entryId, run: runId }, address);
    if (run?.frame) storeTime(this.#entryId, run.frame.nowUs);
    writeTitle(titleOf(state));
  }

  /** Shows the open run in the Lab if it belongs there, and otherwise the Lab's last run or the default one. */
  #enterLab(): void {
    const state = this.#store.pending();
    if (isInLab(state)) return;
    storeHome("lab");
    const { usableRun: run } = this.#runner;
    const { lesson, route } = state;
    const isOwn = lesson?.phase === "exercise" || lesson?.phase === "astray";
    const staysBehind =
      (lesson?.name === FIRST_VISIT.name && !isOwn) ||
      lesson?.phase === "experiment" ||
      (run?.edited !== undefined && route.screen === "workshop");
    if (run !== null && !staysBehind) return this.#show({ screen: "lab" }, "push");
    const last = [...this.#runs.values()].findLast(
      (one) => one !== this.#runner.run && !(one.lesson ?? one.edited ?? one.live),
    );
    const loaded = last === undefined ? { opening: defaultOpening() } : asLeft(last);
    this.#openRun(loaded, "?view=lab", "push", last?.id);
  }

  #showLoaded(loaded: Loaded, request: PageRequest, move: Move): void {
    const entry = move === "replace" ? currentEntry() : null;
    const search = "search" in request ? request.search : null;
    const { lesson } = loaded;
    if (lesson !== undefined && this.#continuesLesson(lesson, entry, move)) {
      const { id, lessonPlayer } = this.#runner.run!;
      const isCurrent = entry?.run === id && lessonPlayer?.step === stepName(lesson.position);
      return this.#revisit(loaded, search ?? "", move, isCurrent ? undefined : lesson);
    }
    // Another seed, scenario or cluster size in the Lab keeps the edited code.
    const isVariant = request.kind === "openRun" || request.kind === "openScenario";
    if (isVariant) storeHome("lab");
    const edited = isVariant && isInLab(this.#store.pending()) && this.#runner.run?.edited;
    const chosen = this.#runs.get(entry?.run ?? "")?.lessonPlayer?.chosen;
    const whole = {
      ...loaded,
      ...(edited && { edited }),
      ...(lesson && chosen && { lesson: { ...lesson, chosen } }),
    };
    this.#openRun(
      atTime(whole, entry && readTime(entry.id)),
      search,
      move,
      entry?.run ?? undefined,
    );
    this.#reopen = () => this.open(request, "replace");
  }

  /** Whether the open lesson can show this step, and so keep the user's predictions and actions. */
  #continuesLesson(wanted: LessonOpening, entry: Entry | null, move: Move): boolean {
    const run = this.#runner.usableRun;
    if (run?.lesson?.name !== wanted.name || wanted.problem !== null) return false;
    if (entry !== null) return entry.run === run.id;
    const isReturn =
      !showsRun(this.#store.pending()) && run.lessonPlayer?.step === stepName(wanted.position);
    return viewKey(wanted) === viewKey(run.lesson) && (move === "replace" || isReturn);
  }

  /** Returns to the open run, with the screen and selection of a query string. */
  #revisit(loaded: Loaded, search: string, move: Move, step?: LessonOpening): void {
    const route = routeOfRun(loaded, search);
    const hasNoReport = route.screen === "report" && this.#store.pending().report === null;
    this.#show(hasNoReport ? { screen: "lab" } : route, move, () => {
      if (step !== undefined) this.#runner.visit(step);
      this.#runner.selector.revisit(search);
    });
  }

  /** `search` is null unless the run comes from a URL. */
  #openRun(loaded: Loaded, search: string | null, move: Move, id: string = newId()): void {
    this.#reopen = () => this.#openRun(loaded, search, "replace", id);
    this.#leave(move);
    const route = routeOfRun(loaded, search ?? "");
    const by = move === "push" ? "press" : "url";
    remember(this.#runs, id, this.#runner.open(id, loaded, { route, search, by }));
    this.#arrive(move, true);
  }

  /** Changes only the screen. `prepare` runs once the route is set, and before it is recorded. */
  #show(route: Route, move: Move, prepare?: () => void): void {
    this.#leave(move);
    const isOther = route.screen !== this.#store.pending().route.screen || !showsRun({ route });
    this.#store.change({ route, ...(isOther && NOTHING_FLOATS) });
    this.#runner.setShown(showsRun({ route }));
    prepare?.();
    this.#arrive(move, isOther);
  }

  /** Stores what Back needs to find the current screen as it is. */
  #leave(move: Move): void {
    if (move === "push") this.record("replace");
    this.#runner.lifecycle.send({ type: "cancel" });
    const { route } = this.#store.pending();
    if (route.screen === "nodeRun") remember(this.#routes, this.#entryId, route);
    if (route.screen !== "index") return;
    const scrollTop = document.querySelector("main")?.scrollTop ?? 0;
    remember(this.#routes, this.#entryId, { ...route, scrollTop });
  }

  #arrive(move: Move, isOtherScreen: boolean): void {
    if (isOtherScreen && this.#entryId !== "")
      this.#store.change({ arrival: { isNew: move === "push" } });
    this.record(move);
    this.#store.flush();
  }

  #reject(problem: ProblemState, request: PageRequest, move: Move): void {
    if (request.kind !== "openLesson") return this.#stay(problem, request, move);
    this.open({ kind: "showScreen", route: { screen: "index" }, problem, theme: null }, move);
  }

  /** Keeps the current screen or, if there is none, opens the default scenario. */
  #stay(problem: ProblemState, request: PageRequest, move: Move): void {
    if (this.#entryId === "") {
      const opening = defaultOpening();
      // With the file's URL, a reload tries the file again.
      const address = request.kind === "openServedFile" ? request.search : opening.address;
      this.#openRun({ opening: { ...opening, address } }, null, move);
    }
    this.record("replace");
    this.#store.change({ problem });
  }
}

/** These end with their screen. */
const NOTHING_FLOATS = { toast: null, problem: null, brush: null, cutDraft: null } as const;

/** The parts of a lesson's URL that are fixed once the lesson is open. */
const viewKey = ({ classList, isProjected, opening }: LessonOpening): string =>
  JSON.stringify([classList, isProjected, opening.presentation]);
