import { createActor, waitFor } from "xstate";
import type { Run } from "@chronik/core/sim";
import { DEFAULT_RUN_OPTIONS, RELEASE } from "@chronik/core/sim";
import { RUN_OPTIONS, runOptionsError } from "@chronik/core/sim/actions";
import { SCENARIOS } from "@chronik/core/sim/scenarios";
import type { LookedAt, WorldView } from "@chronik/core/view";
import type { ComparisonState, PageState, ProblemState, ShareKind } from "../../ui/page.ts";
import type { PagePort } from "../../ui/pageContext.ts";
import { Course, pageTitle } from "../navigation/course.ts";
import type { HistoryMethod } from "../navigation/course.ts";
import { describeAction } from "./describeAction.ts";
import { Explanations } from "../run/explanations.ts";
import { describeEditedFailure, describeFailure, downloadFailed } from "../run/failure.ts";
import { createFrameBus } from "../playback/frameBus.ts";
import { initialState } from "./initialState.ts";
import { createDispatch } from "./intents.ts";
import { CHAPTERS } from "../lessons/lessons.ts";
import { writeNotes } from "../lessons/writeNotes.ts";
import type { LiveRunHost } from "../live/liveRun.ts";
import { load, requestFromUrl } from "../navigation/load.ts";
import type { EditedCode, Loaded, PageRequest, WorkshopRequest } from "../navigation/load.ts";
import { openingMachine } from "../machines/opening.ts";
import { playbackMachine, SPEED_DEFAULT } from "../machines/playback.ts";
import { Messages } from "../run/messages.ts";
import { createNodePlayer } from "../nodeRun/nodePlayer.ts";
import { describeNotice, toast } from "./notices.ts";
import type { Toast } from "./notices.ts";
import { openReport } from "../run/openReport.ts";
import { Player } from "../playback/player.ts";
import { watchScorecard } from "../scorecard/scorecard.ts";
import { Selector } from "../navigation/selector.ts";
import { openSessionPort } from "../session/port.ts";
import type { SessionPort, WorkerLike } from "../session/port.ts";
import type { BranchFrame, Failure, Frame } from "../session/protocol.ts";
import { applyTheme, readDensity, showTheme } from "./settings.ts";
import { parseAddress } from "../share/address.ts";
import { defaultOpening } from "../share/opening.ts";
import type { Opening } from "../share/openRequest.ts";
import { HERE } from "../share/origin.ts";
import { otherCourse } from "../share/otherRelease.ts";
import { formatRunFile } from "../share/runFile.ts";
import { addressWith, linkTo, save, share, shareStep } from "../share/share.ts";
import type { SharedRun } from "../share/sharedRun.ts";
import { createPageStore } from "./store.ts";
import type { PageStore } from "./store.ts";
import { isCovered, isRecording } from "../../ui/shared/isCovered.ts";

const BOOT_STATES = {
  booting: "loading",
  opening: "ready",
  running: "ready",
  failed: "failed",
} as const;

/** The application behind the UI: connects the worker's session, playback and the store. */
export class App implements PagePort {
  readonly frames = createFrameBus();
  readonly store: PageStore;
  readonly dispatch: PagePort["dispatch"];
  readonly scenarios = SCENARIOS;
  readonly runOptions: PagePort["runOptions"] = {
    fields: RUN_OPTIONS,
    defaults: DEFAULT_RUN_OPTIONS,
    check: runOptionsError,
  };
  readonly chapters = CHAPTERS;
  readonly writeNotes = writeNotes;
  readonly watchScorecard = watchScorecard;
  readonly loadExperiments: PagePort["loadExperiments"] = async () =>
    (await import("../lessons/experiments/openExperiment.ts")).openExperiment;
  readonly loadWorkshop: PagePort["loadWorkshop"] = async () =>
    (await import("../workshop/openWorkshop.ts")).openWorkshop(this, (shown) =>
      this.#showToast(shown),
    );
  readonly playNodeRun: PagePort["playNodeRun"] = (replay) =>
    createNodePlayer(replay, this.store.getState());
  readonly #createWorker: () => WorkerLike;
  readonly #autoplays: boolean;
  readonly #playback = createActor(playbackMachine).start();
  readonly #lifecycle = createActor(openingMachine).start();
  readonly #player: Player;
  readonly #course: Course;
  readonly #selector: Selector;
  readonly #explanations: Explanations;
  readonly #messages: Messages;
  #port: SessionPort;
  /** Null while the session runs the shipped code. */
  #edited: EditedCode | null = null;
  /** The panels do not repeat this request when the session is replaced. */
  #lookedAt: Partial<LookedAt> = {};
  #live: NonNullable<Loaded["live"]> | null = null;
  #branch: BranchFrame | null = null;
  #lastFrame: Frame | null = null;
  #opening: Opening = defaultOpening();
  /** The run and time that the displayed link and hash refer to. `run` is null until playback has settled. */
  #shown: { readonly opening: Opening | null; readonly run: Run | null; readonly nowUs: number } = {
    opening: null,
    run: null,
    nowUs: 0,
  };
  #toastCount = 0;
  /** The time of the run in the URL; null if the URL has no run. */
  #keptAtUs: number | null = null;
  #nextKeepMs = 0;
  /** The request behind the open run; null for the default scenario, which the URL describes. */
  #shownRequest: PageRequest | null = null;
  readonly #reopen = (): void =>
    this.#request(this.#shownRequest ?? requestFromUrl(location, "lab"), "replaceState");

  /** With `autoplays`, a run that opens live starts playing immediately. */
  constructor(createWorker: () => WorkerLike, autoplays: boolean) {
    this.#createWorker = createWorker;
    this.#autoplays = autoplays;
    this.store = createPageStore(initialState(this.#opening));
    const { store, frames } = this;
    const playback = this.#playback;
    const player = new Player({ port: () => this.#live ?? this.#port, store, frames, playback });
    this.#player = player;
    this.#port = this.#openPort();
    const open = (request: PageRequest | WorkshopRequest): void =>
      this.#request(request, "pushState");
    this.#course = new Course({ store, playback, player, open });
    this.#selector = new Selector(store, (partition) => player.jump({ kind: "follow", partition }));
    this.#messages = new Messages(store, player, () => (this.#live ?? this.#port).idle());
    this.#explanations = new Explanations(store, player, {
      isIdle: () => (this.#live ?? this.#port).idle(),
      isLive: () => this.#live !== null,
    });
    store.subscribe(({ selection, followed }, previous) => {
      if (selection !== previous.selection || followed !== previous.followed)
        this.#selectionChanged();
    });
    const dispatch = createDispatch({
      store,
      playback,
      player,
      openSeed: (seed) => this.#openSeed(seed),
      course: (intent) => this.#course.handle(intent),
      open,
      select: (wanted) => this.#selector.select(wanted),
      follow: (partition) => this.#selector.follow(partition),
      leaveEdited: (to) => this.#leaveEdited(to),
      share: (what) => void this.#share(what),
      setCaption: (caption, isDone) => this.#setCaption(caption, isDone),
      applyTheme,
      showToast: (shown) => this.#showToast(shown),
    });
    this.dispatch = (intent) => {
      const wasStill = this.#shown.run !== null;
      if (intent.kind === "lookAt") this.#lookedAt = { ...this.#lookedAt, ...intent.what };
      dispatch(intent);
      this.#showScenario();
      const startsActing = store.pending().playback.isActing && !store.getState().playback.isActing;
      // Mark the page as busy now instead of in the next frame, so that no stale state can be read.
      if (startsActing || (wasStill && this.#shown.run === null)) store.flush();
    };
    playback.subscribe(() => this.#showScenario());
    this.#lifecycle.subscribe(({ value }) => {
      const boot = BOOT_STATES[value.worker];
      if (boot !== store.pending().boot) store.change({ boot });
    });
  }

  /** Opens the current URL, and resolves once its run has been sent to the worker. */
  async start(): Promise<void> {
    if (this.#selector.revisit()) return;
    showTheme(this.store.pending().theme);
    const { search, hash } = parseAddress(location);
    if (search + hash !== location.search + location.hash)
      history.replaceState(history.state, "", location.pathname + search + hash);
    this.#request(requestFromUrl(location, readDensity()), "replaceState");
    await waitFor(this.#lifecycle, (state) => state.matches({ request: "idle" }));
  }

  /** Call once per animation frame. Returns whether it needs another one even if the store does not change. */
  tick(wallMs: number): boolean {
    this.#explanations.update();
    this.#messages.update();
    if (this.#shown.run === null) this.#showScenario();
    // An update of the URL may be waiting for its interval to end.
    const isThrottled = wallMs < this.#nextKeepMs;
    this.#keepPausedTime(wallMs);
    const isLessonWaiting = this.#course.lesson?.tick(wallMs) ?? false;
    return this.#player.tick(wallMs) || isLessonWaiting || isThrottled;
  }

  /** Discards a view that edited code has made impossible to render. Returns false if that cannot be the cause. */
  recover(): boolean {
    if (this.#edited === null || this.store.pending().world === null) return false;
    this.#port.close();
    this.#discardView();
    const kind = this.store.pending().selection?.kind;
    if (kind === "why" || kind === "message") this.#selector.select(null);
    const message = "It produced a state that the page cannot display.";
    void this.#failed({ kind: "failure", message, run: null, atUs: 0 });
    this.store.flush();
    return true;
  }

  #discardView(): void {
    const empty = initialState(this.#opening);
    const { world, sentence, explanation, comparison, branch, scenario } = empty;
    this.store.change({ world, sentence, explanation, comparison, branch, scenario });
  }

  #leaveEdited(to: "workshop" | "shipped"): void {
    if (to === "workshop") return this.#request(requestFromUrl(location, "lab"), "pushState");
    const run = this.#branch?.run ?? this.#opening.run;
    const viewAtUs = this.#branch === null ? (this.#opening.viewAtUs ?? 0) : this.#player.nowUs();
    // The run comes from the sandbox, so it is checked like any other file.
    const file = formatRunFile({ run, viewAtUs, origin: HERE, scenario: "", caption: "" });
    const bytes = new TextEncoder().encode(file);
    this.#request({ kind: "openFile", name: "Shipped code", bytes }, "pushState");
  }

  /** Opens the same scenario or options with another seed. */
  #openSeed(seed: number): void {
    const { scenario, options } = this.#opening;
    if (scenario === SCENARIOS[0]?.name) this.#open(defaultOpening(seed), "pushState");
    else if (scenario === "") this.#request({ kind: "openRun", seed, options }, "pushState");
    else {
      const search = `?scenario=${scenario}&seed=${seed}`;
      this.#request({ kind: "openAddress", search, hash: "" }, "pushState");
    }
  }

  #request(request: PageRequest | WorkshopRequest, method: HistoryMethod): void {
    if (request.kind === "openWorkshop") {
      // An empty request cancels one that is still loading.
      this.#lifecycle.send({ type: "request", load: () => Promise.resolve(() => {}) });
      return this.#course.showWorkshop(request.route, method);
    }
    if (isLesson(request)) this.store.change({ density: "story" });
    this.#lifecycle.send({
      type: "request",
      load: async (signal) => {
        const loaded = await load(request, this.#liveRunHost()).catch(() => null);
        if (loaded === null) return () => this.#showNotLoaded(request, method);
        if (!loaded.ok) return () => this.#showRejected(request, loaded.problem, method);
        const { value } = loaded;
        if ("nodeRun" in value) return () => this.#course.showNodeRun(value, method);
        if (signal.aborted) value.live?.close();
        return () => this.#show(request, value, method);
      },
    });
  }

  #show(request: PageRequest, loaded: Loaded, method: HistoryMethod): void {
    const { kind } = request;
    const { opening, lesson, live } = loaded;
    const isIndex = kind === "openLessonIndex";
    const isRunning = this.#workerState() === "running";
    if (lesson !== undefined && isRunning && this.#course.revisit(lesson, isIndex, method)) return;
    // Another seed, scenario or cluster size in the Lab keeps the edited code.
    const keepsCode = kind === "openRun" || kind === "openScenario";
    const isShown = !isCovered(this.store.pending());
    const edited = loaded.edited ?? (keepsCode && isShown ? this.#edited : null);
    this.#open(opening, method, edited, lesson !== undefined);
    this.#shownRequest = request;
    this.#live = live ?? null;
    live?.start();
    if (lesson !== undefined) this.#course.start(lesson, isIndex, method);
  }

  /** Keeps the current run open or, if there is none, opens the default scenario. */
  #showRejected(request: PageRequest, problem: ProblemState, method: HistoryMethod): void {
    if (request.kind === "openFile" && isRecording(this.store.pending()))
      return this.store.change({ problem });
    if (this.#branch === null) this.#open(defaultOpening(), method);
    else if (request.kind === "openAddress") this.#selector.moveTo(this.#opening.address);
    // Keep the URL, so that a reload tries the file again.
    if (request.kind === "openServedFile") this.#selector.moveTo(request.search);
    if (isLesson(request)) this.#course.showIndex(method);
    this.store.change({ problem });
  }

  #showNotLoaded(request: PageRequest, method: HistoryMethod): void {
    if (this.#branch === null) this.#open(defaultOpening(), method);
    const problem = downloadFailed(() => this.#request(request, method));
    this.store.change({ problem, density: "lab", showsLessons: false });
  }

  #liveRunHost(): LiveRunHost {
    return {
      port: () => this.#port,
      store: this.store,
      playback: this.#playback,
      player: this.#player,
      showToast: (shown) => this.#showToast(shown),
      showFrame: (frame, world) => this.#frameArrived(frame, world, null),
    };
  }

  #open(
    wanted: Opening,
    method: HistoryMethod,
    edited: EditedCode | null = null,
    isLesson = false,
  ): void {
    const opening =
      edited === null
        ? wanted
        : { ...wanted, scenario: "", title: `Edited: ${edited.title}`, address: edited.address };
    const isNewSession = this.#workerState() === "failed" || edited !== this.#edited;
    if (isNewSession) this.#replaceSession(edited);
    this.#lifecycle.send({ type: "open" });
    const { run, viewAtUs, title, caption, presentation, shown } = opening;
    this.#opening = opening;
    this.#shownRequest = null;
    this.#branch = null;
    this.#keptAtUs = opening.address.includes("#run=") ? viewAtUs : null;
    // The worker cannot interrupt a rehearsal, so a lesson's run could stay under the new URL for seconds.
    if (this.#course.lesson !== null && !isLesson) this.#discardView();
    this.#selector.open(opening, method, edited === null && !isLesson);
    this.#explanations.open();
    this.#messages.open();
    this.#course.close();
    this.#live?.close();
    this.#live = null;
    document.title = pageTitle(title);
    this.store.change({
      caption,
      problem: null,
      toast: null,
      brush: null,
      isKept: edited === null,
      report: null,
    });
    this.store.change({ density: "lab" });
    const speed = presentation?.speed ?? shown?.speed ?? SPEED_DEFAULT;
    this.#playback.send({ type: "setSpeed", speed });
    if (presentation !== null) this.#present(presentation);
    const plays =
      (viewAtUs === null || opening.plays === true) &&
      this.#autoplays &&
      presentation?.paused !== true;
    this.#playback.send({ type: plays ? "goLive" : "jump" });
    this.#player.jump({ kind: "open", run, viewAtUs, followed: this.store.pending().followed });
    if (isNewSession) this.#player.send({ kind: "lookAt", what: this.#lookedAt });
    // Only runs with external clients have advertised addresses.
    if (run.options.advertisedAddresses !== undefined && edited === null) {
      void openReport(opening, this, () => this.#opening === opening, this.#reopen);
    }
  }

  #replaceSession(edited: EditedCode | null): void {
    // The view of one version of the code must not appear under the other's label.
    if (edited !== this.#edited) this.#discardView();
    this.#edited = edited;
    this.store.change({ editedCode: edited && { title: edited.title } });
    this.#port.close();
    this.#port = this.#openPort();
  }

  #workerState(): keyof typeof BOOT_STATES {
    return this.#lifecycle.getSnapshot().value.worker;
  }

  #present({ embed, theme }: NonNullable<Opening["presentation"]>): void {
    this.store.change({ embed });
    if (theme === null) return;
    showTheme(theme);
    this.store.change({ theme });
  }

  #openPort(): SessionPort {
    return openSessionPort(this.#edited?.createWorker() ?? this.#createWorker(), {
      frameArrived: (frame, world, comparison) => this.#frameArrived(frame, world, comparison),
      fileArrived: ({ name, text }) => this.#showToast(save(name, text)),
      progressed: (progress) => this.#player.progressed(progress),
      failed: (failure) => void this.#failed(failure),
    });
  }

  #frameArrived(arrived: Frame, world: WorldView, comparison: ComparisonState | null): void {
    const { store } = this;
    const frame = this.#live === null ? arrived : this.#live.framed(arrived);
    if (frame === null) return;
    const before = this.#branch;
    if (frame.branch !== null) {
      this.#branch = frame.branch;
      const isChanged = before !== null && !isSameRun(before, frame.branch);
      if (isChanged && this.#course.lesson === null) void this.#keepInAddress(frame);
    }
    this.#lastFrame = frame;
    this.#player.frameArrived(frame, world, comparison);
    this.#course.lesson?.frameArrived(frame);
    this.#explanations.frameArrived(frame);
    this.#messages.frameArrived(frame);
    const state = this.#workerState();
    if (state === "booting" || state === "opening") this.#openingFrameArrived(frame, world);
    if (this.#branch !== null)
      store.change(stateFromFrame(store.pending(), world, this.#branch, frame.branch !== null));
    this.#showScenario();
    this.#player.showScrubbed();
    if (frame.notice === null) {
      if (before !== null && frame.branch !== null && this.#course.lesson === null)
        this.#offerUndo(before, frame.branch);
      return;
    }
    const shown = describeNotice(frame.notice);
    if ("text" in shown) this.#showToast(shown);
    else store.change({ problem: shown });
  }

  #openingFrameArrived(frame: Frame, world: WorldView): void {
    const isIdle = this.#port.idle();
    this.#lifecycle.send({ type: "frame", isIdle });
    this.store.change(this.#firstSelection(world));
    if (isIdle) this.#selector.checkGroup(this.#opening.run);
    if (isIdle) this.#selector.check();
    const problem = isIdle ? otherCourse(this.#opening, frame) : null;
    if (problem !== null) this.store.change({ problem });
  }

  /** Resets the selection, which must not carry over from the previous run. */
  #firstSelection(world: WorldView): Partial<PageState> {
    const { shown } = this.#opening;
    const { selection } = this.store.pending();
    const linked = world.nodeNames.find(
      (name) => selection && "node" in selection && selection.node === name,
    );
    const selectedNode =
      linked ?? shown?.node ?? world.summary.leader ?? world.nodeNames[0] ?? "n1";
    const selectedPartition = shown?.partition ?? null;
    return { selectedNode, selectedPartition, inspected: null, cutDraft: null };
  }

  /** Shows the link and trace hash once playback is paused and the page reflects the last command. */
  #showScenario(): void {
    if (this.#branch === null || this.#lastFrame === null) return;
    const isStill = this.store.pending().playback.mode === "paused" && this.#player.isSettled();
    const { traceHash, nowUs } = this.#lastFrame;
    const run = isStill ? this.#branch.run : null;
    const next = { opening: this.#opening, run, nowUs: isStill ? nowUs : 0 };
    const { opening, run: shownRun, nowUs: shownUs } = this.#shown;
    if (opening === next.opening && shownRun === run && shownUs === next.nowUs) return;
    this.#shown = next;
    const { scenario: name, title, options } = next.opening;
    const { seed } = this.#branch.run;
    const hash = isStill ? { traceHash } : {};
    this.store.change({ scenario: { name, title, options, seed, link: "", ...hash } });
    if (run !== null) void this.#showLink(this.#shared(run, this.#lastFrame));
  }

  /** Closes a request that is no longer shown, and updates the link. */
  #selectionChanged(): void {
    const { selection, selectionsBelow, inspected } = this.store.pending();
    const showsRequests = [...selectionsBelow, selection].some((one) => one?.kind === "requests");
    if (inspected !== null && !showsRequests) this.dispatch({ kind: "inspect", what: null });
    const [{ run }, frame] = [this.#shown, this.#lastFrame];
    if (run !== null && frame !== null) void this.#showLink(this.#shared(run, frame));
  }

  /** Building a link is asynchronous, so the result may be stale when it arrives. */
  async #showLink(shared: SharedRun): Promise<void> {
    if (this.#edited !== null) return;
    const { selection } = this.store.pending();
    const link = (await linkTo(shared)) ?? "";
    if (this.#shown.run !== shared.run || this.#shown.nowUs !== shared.viewAtUs) return;
    if (this.store.pending().caption !== shared.caption) return;
    if (this.store.pending().selection !== selection) return;
    this.store.change({ scenario: { ...this.store.pending().scenario, link } });
  }

  /** Moves the URL's run to the time at which playback is paused. */
  #keepPausedTime(wallMs: number): void {
    const { run, nowUs } = this.#shown;
    if (run === null || (this.#keptAtUs ?? nowUs) === nowUs || wallMs < this.#nextKeepMs) return;
    const state = this.store.pending();
    if (
      this.#lastFrame === null ||
      state.lesson !== null ||
      state.embed !== null ||
      isCovered(state)
    )
      return;
    this.#nextKeepMs = wallMs + KEEP_INTERVAL_MS;
    void this.#keepInAddress(this.#lastFrame);
  }

  /** Stores the run in the URL, so that a reload or the Back button restores it. */
  async #keepInAddress(frame: Frame): Promise<void> {
    const run = this.#branch?.run;
    if (run === undefined) return;
    if (this.#live !== null || this.#edited !== null) return this.store.change({ isKept: false });
    this.#keptAtUs = frame.nowUs;
    const shared = this.#shared(run, frame);
    const link = await linkTo(shared);
    if (this.#branch?.run !== run) return;
    // If the run is too long for a link, the URL keeps the last version that fit.
    if (link !== null) this.#selector.moveTo(addressWith(link, location.search, shared.caption));
    this.store.change({ isKept: link !== null });
  }

  #shared(run: Run, { nowUs: viewAtUs, traceHash }: Frame): SharedRun {
    const { caption, followed, selection: shown } = this.store.pending();
    // A link holds one branch, so it has nothing to compare.
    const selection = shown?.kind === "compare" ? null : shown;
    const origin = { release: RELEASE, traceHash };
    return {
      run,
      viewAtUs,
      origin,
      scenario: this.#opening.scenario,
      caption,
      selection,
      followed,
    };
  }

  /** Updates the URL only after editing ends, because browsers rate-limit history changes. */
  #setCaption(caption: string, isDone: boolean): void {
    this.store.change({ caption });
    // A controlled input loses its caret unless it is updated synchronously.
    this.store.flush();
    const { run } = this.#shown;
    const frame = this.#lastFrame;
    if (frame === null) return;
    if (run !== null) void this.#showLink(this.#shared(run, frame));
    if (isDone) void this.#keepInAddress(frame);
  }

  async #failed(failure: Failure): Promise<void> {
    this.#playback.send({ type: "halt" });
    this.#lifecycle.send({ type: "fail" });
    // The view is still that of the previous run.
    if (failure.isDownload) this.#discardView();
    const problem = await (this.#edited === null ? describeFailure : describeEditedFailure)(
      failure,
      this.#reopen,
    );
    // Another run may be open by now.
    if (this.#workerState() === "failed") this.store.change({ problem });
  }

  #showToast(shown: Toast): void {
    this.#toastCount += 1;
    this.store.change({ toast: { ...shown, id: this.#toastCount } });
  }

  #offerUndo(before: BranchFrame, after: BranchFrame): void {
    const { actions } = after.run;
    const action = actions.at(-1);
    const isAdded = after.name === before.name && actions.length === before.run.actions.length + 1;
    const { world } = this.store.pending();
    if (action === undefined || !isAdded || world === null) return;
    // In Manual mode, every step is an action, and the board has its own Undo.
    if (world.raft.followed?.isManual) return;
    const text = describeAction(action, world);
    if (text !== null) this.#showToast(toast(text, "", true));
  }

  async #share(what: ShareKind): Promise<void> {
    if (this.#edited !== null) return this.#showToast(EDITED_TOAST);
    if (what === "perfetto" || what === "shiviz") {
      this.#player.send({ kind: "export", what });
      return;
    }
    const { lesson, density } = this.store.pending();
    if (what === "link" && density === "story" && lesson !== null && lesson.phase !== "astray") {
      return this.#showToast(await shareStep(lesson.address));
    }
    const [branch, frame, { world }] = [this.#branch, this.#lastFrame, this.store.pending()];
    if (branch === null || frame === null || world === null) return this.#showToast(NO_RUN_TOAST);
    const { title } = this.#opening;
    const shared = this.#shared(branch.run, frame);
    this.#showToast(await share(what, { shared, world, title }));
  }
}

/** Safari allows 100 changes of the history in 30 seconds. */
const KEEP_INTERVAL_MS = 500;
const NO_RUN_TOAST = toast("There is no run to share.");

const EDITED_TOAST = toast(
  "A run of edited code cannot be shared or saved.",
  "Share the code from the Workshop instead.",
);

const isLesson = ({ kind }: PageRequest): boolean =>
  kind === "openLesson" || kind === "openLessonIndex";

/** A branch only ever gains actions; an undo creates a branch with a new name. */
function isSameRun(one: BranchFrame, other: BranchFrame): boolean {
  return (
    one.name === other.name &&
    one.run.seed === other.run.seed &&
    one.run.actions.length === other.run.actions.length
  );
}

/** Derives state from a frame. Unchanged values keep their identity. */
function stateFromFrame(
  state: PageState,
  world: WorldView,
  branch: BranchFrame,
  isNewBranch: boolean,
): Partial<PageState> {
  const { bands, marks } = branch.time ?? world.run;
  const { name, others } = branch;
  const shown = state.branch;
  const sameBranch = !isNewBranch && shown.bands === bands && shown.marks === marks;
  const recordsAtUs = isNewBranch
    ? branch.run.actions.flatMap(({ kind, atUs }) => (kind === "produce" ? atUs : []))
    : shown.recordsAtUs;
  const partition = state.selectedPartition;
  return {
    ...(sameBranch ? {} : { branch: { name, others, bands, marks, recordsAtUs } }),
    selectedPartition:
      partition !== null && world.partitions[partition] !== undefined
        ? partition
        : (world.partitionNames[0] ?? null),
  };
}
