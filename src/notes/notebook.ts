import { isEqual } from "@chronik/core/base";
import type { Actor } from "xstate";
import type { PageState } from "../../ui/page.ts";
import type { LessonIntent } from "../../ui/screens/lesson/lesson.ts";
import { noteError, NOTES_MAX } from "../../ui/screens/notes/noteLimits.ts";
import type { Note, NoteDraft, NoteIntent, NotesState } from "../../ui/screens/notes/notes.ts";
import { toast } from "../app/notices.ts";
import type { Toast } from "../app/notices.ts";
import type { PageStore } from "../app/store.ts";
import type { playbackMachine } from "../machines/playback.ts";
import { readNote, storeNote } from "../navigation/notes.ts";
import type { Player } from "../playback/player.ts";
import type { BranchFrame, Frame } from "../session/protocol.ts";
import { rejectLink } from "../share/link.ts";
import { defaultGroup } from "../share/openRequest.ts";
import type { Opening } from "../share/openRequest.ts";
import type { Parsed } from "../share/parsed.ts";
import { formatSelection, METADATA } from "../share/selectionParameter.ts";
import type { SharedRun } from "../share/sharedRun.ts";
import { captionNotes, countError, inTimeOrder } from "../share/storedNotes.ts";
import { NoteScripts } from "./noteScript.ts";
import type { Script } from "./noteScript.ts";
import type { Selector } from "../run/selector.ts";

interface NotebookParts {
  readonly run: {
    readonly id: string;
    readonly opening: Opening;
    readonly branch: BranchFrame | null;
    readonly frame: Frame | null;
    readonly left: PageState | null;
  };
  readonly store: PageStore;
  readonly player: Player;
  readonly playback: Actor<typeof playbackMachine>;
  readonly selector: Selector;
  readonly links: { notesChanged(): void };
  readonly showToast: (shown: Toast) => void;
}

/** An opening simulates at most this far beyond the run's end, so that a note in a distant future cannot stall it. */
const BEYOND_END_US = 120_000_000;
/** The tools with which an author builds the run are not part of the lesson. */
const TOOLS: ReadonlySet<string> = new Set(["admin", "clients", "faults"]);

/** Returns a notebook with the run's caption as its first note. */
export function openNotebook({ caption, notes = [], viewAtUs, run }: Opening): Parsed<Notebook> {
  const atUs = Math.min(viewAtUs ?? 0, notes[0]?.atUs ?? Infinity);
  const all = [...captionNotes(caption, atUs), ...notes];
  const error = countError(all.length);
  if (error !== null) return rejectLink(`${error}.`, "Shorten its caption.");
  const scripts = new NoteScripts(all, { name: "A", run });
  return { ok: true, value: new Notebook(scripts, notes.length === 0 && caption !== "") };
}

/** A run's notes: edits them, and points the Lab's player at them. It stays with a run that is closed. */
export class Notebook {
  readonly #scripts: NoteScripts;
  #parts!: NotebookParts;
  #isCaption: boolean;
  #isClosed = false;
  #at = 0;
  #isRevealed = false;
  #chosen: NotesState["chosen"] = {};
  /** The note at which playback stops. */
  #target: number | null = null;
  #draft: NoteDraft | null = null;
  #isEdited = false;
  /** Steps that each wait until the page shows the outcome of the commands before them. */
  #steps: (() => void)[] = [];
  /** Whether those steps lead to the current note. */
  #isArriving = false;

  constructor(scripts: NoteScripts, isCaption: boolean) {
    this.#scripts = scripts;
    this.#isCaption = isCaption;
  }

  /** The script that the URL must keep, if it is not the branch on screen. */
  get leftScript(): Script | null {
    return this.#isAstray ? this.#scripts.current : null;
  }

  /** The notes of the branch on screen, as a link or a file stores them. */
  get stored(): Pick<SharedRun, "caption" | "notes"> {
    if (this.#isCaption) return { caption: this.#notes.map(({ text }) => text).join("") };
    const notes = this.#scripts.valid;
    return { caption: "", ...(notes.length > 0 && { notes }) };
  }

  get #notes(): readonly Note[] {
    return this.#scripts.current.notes;
  }

  get #isAstray(): boolean {
    return !this.#isCaption && this.#scripts.isAstray;
  }

  /** Call whenever its run opens. Returns the times for the worker, with the first note's if it `starts` there. */
  attach(parts: NotebookParts, starts: boolean): { viewAtUs?: number; untilUs?: number } {
    const kept = readNote("notebook", parts.run.id);
    this.#chosen = kept?.chosen ?? this.#chosen;
    this.#draft = kept?.draft ?? this.#draft;
    this.#parts = parts;
    this.#target = null;
    this.#steps = [];
    this.#isArriving = false;
    const { run, viewAtUs } = parts.run.opening;
    // A scenario that starts live has no time of its own.
    if (this.#isCaption && viewAtUs === null) this.#steps = [() => this.#pinCaption()];
    const limitUs = Math.max(viewAtUs ?? 0, run.actions.at(-1)?.atUs ?? 0) + BEYOND_END_US;
    const near = this.#isCaption ? [] : this.#scripts.valid.filter(({ atUs }) => atUs <= limitUs);
    if (starts && near.length > 0) this.#arrive(0);
    this.#publish();
    if (near.length === 0) return {};
    return { untilUs: near.at(-1)!.atUs, ...(starts && { viewAtUs: near[0]!.atUs }) };
  }

  /** Call after each of the worker's frames, and once per animation frame. */
  update(): void {
    const { run, player, playback } = this.#parts;
    if (run.branch === null || run.frame === null) return this.#publish();
    this.#scripts.follow(run.branch);
    const target = this.#target;
    if (target !== null) {
      const isThere = player.nowUs() >= this.#notes[target]!.atUs;
      if (isThere) playback.send({ type: "pause" });
      if (this.#isAstray || !playback.getSnapshot().hasTag("runs")) this.#stop();
      if (isThere) this.#arrive(target);
    }
    while (this.#steps.length > 0 && player.isSettled()) this.#steps.shift()!();
    if (this.#steps.length === 0) this.#isArriving = false;
    if (!this.#isArriving && this.#target === null) this.#followPlayhead();
    this.#publish();
  }

  /** Call before an action. A time shows its actions, so one that follows a note has to be later than the note. */
  beforeAction(): void {
    const { run, player } = this.#parts;
    if (this.#isCaption || run.frame === null || run.frame.inPast || !player.isSettled()) return;
    const isPinned = (note?: Note): boolean => note?.atUs === run.frame!.nowUs;
    if (this.#notes.some(isPinned) || isPinned(this.#draft?.note))
      player.jump({ kind: "runFor", spanUs: 1 });
  }

  move(intent: LessonIntent): void {
    if (intent.kind === "choose") this.#chosen = { ...this.#chosen, [this.#at]: intent.answer };
    else if (intent.kind === "continue") this.#forward();
    else if (intent.kind === "back") this.#back();
    else if (intent.kind === "retry") this.#jumpTo(this.#at);
    this.#show();
  }

  edit(intent: NoteIntent): void {
    const draft = this.#draft;
    this.#isClosed = intent.kind === "close";
    if (intent.kind === "add") this.#add();
    else if (intent.kind === "open") this.#jumpTo(intent.index);
    else if (intent.kind === "adopt") this.#write(this.#notes, "replace");
    else if (intent.kind === "edit")
      this.#draft = { index: this.#at, note: this.#notes[this.#at]!, error: null };
    else if (intent.kind === "save") this.#save();
    else if (intent.kind === "cancel") this.#draft = null;
    else if (draft !== null && intent.kind === "type")
      this.#draft = { ...draft, note: { ...draft.note, ...intent.part }, error: null };
    else if (draft !== null && intent.kind === "move") this.#pin(draft);
    else if (draft !== null && intent.kind === "delete") {
      this.#draft = null;
      this.#write(this.#without(draft));
    }
    this.#show();
  }

  /** Saves a draft that has a text, so that sharing the run includes it. Returns false if it is invalid. */
  saveDraft(): boolean {
    if (this.#hasDraftText) this.edit({ kind: "save" });
    return !this.#hasDraftText;
  }

  get #hasDraftText(): boolean {
    return (this.#draft?.note.text.trim() ?? "") !== "";
  }

  #forward(): void {
    const { playback, player, selector } = this.#parts;
    const next = this.#next();
    if (this.#target !== null) return this.#jumpTo(this.#target);
    if (next === null) this.#isRevealed ||= this.#notes[this.#at]?.answers !== undefined;
    if (next === null) return;
    const { atUs, select } = this.#notes[next]!;
    if (atUs === this.#nowUs()) return this.#jumpTo(next);
    if (select !== this.#onScreen().select) selector.select(null, "replace");
    this.#leave();
    this.#target = next;
    player.stopAt(atUs);
    playback.send({ type: "play" });
  }

  #back(): void {
    if (!this.#canGoBack()) return;
    if (this.#isRevealed && this.#phase() === "shown") this.#isRevealed = false;
    else this.#jumpTo(this.#phase() === "shown" ? this.#at - 1 : this.#at);
  }

  #jumpTo(index: number): void {
    const { run, store, playback, player } = this.#parts;
    const { notes, branch, run: scripted } = this.#scripts.current;
    const { atUs } = notes[index]!;
    this.#leave();
    playback.send({ type: "jump" });
    if (this.#isAstray) {
      const { branch: shown, followed } = store.pending();
      const { script } = run.opening;
      // Undo in Manual mode shortens the script's own branch, and then only its actions remain.
      player.jump(
        shown.others.some(({ name }) => name === branch)
          ? { kind: "switchBranch", name: branch! }
          : { kind: "open", run: scripted, viewAtUs: atUs, followed, ...(script && { script }) },
      );
    }
    player.jump({ kind: "seek", toUs: atUs });
    this.#arrive(index);
    // A seek ends where the branch does.
    this.#steps.unshift(() => {
      const spanUs = atUs - run.frame!.nowUs;
      if (spanUs > 0 && !run.frame!.inPast) player.jump({ kind: "runFor", spanUs });
    });
  }

  #leave(): void {
    this.#stop();
    this.#steps = [];
    this.#isArriving = false;
    this.#parts.store.change({ toast: null, problem: null });
  }

  #stop(): void {
    this.#target = null;
    this.#parts.player.stopAt(null);
  }

  /** Shows a note's group and selection once the playhead is at its time, where they may not exist. */
  #arrive(index: number): void {
    const { selector } = this.#parts;
    const { notes, run } = this.#scripts.current;
    const { select = null, raft = defaultGroup(run) } = notes[index]!;
    this.#at = index;
    this.#isRevealed = false;
    this.#isArriving = true;
    this.#steps = [
      () => selector.follow(raft === METADATA ? null : raft),
      () => {
        selector.selectText(select);
        selector.checkGroup(run);
      },
    ];
  }

  #followPlayhead(): void {
    const nowUs = this.#nowUs();
    if (this.#isCaption || this.#notes[this.#at]?.atUs === nowUs) return;
    const exact = this.#notes.findIndex(({ atUs }) => atUs === nowUs);
    const passed = this.#notes.findLastIndex(({ atUs }) => atUs < nowUs);
    const at = Math.max(0, exact === -1 ? passed : exact);
    // The script resumes at the note from which the user went astray.
    this.#at = this.#isAstray ? Math.min(this.#at, at) : at;
    this.#isRevealed = false;
  }

  #nowUs(): number {
    const isKnown = this.#isArriving || this.#isCaption;
    return (isKnown ? this.#notes[this.#at]?.atUs : undefined) ?? this.#parts.player.nowUs();
  }

  #phase(): NotesState["phase"] {
    if (this.#isAstray && !this.#isArriving) return "astray";
    if (this.#target !== null) return "playing";
    return this.#notes[this.#at]?.atUs === this.#nowUs() ? "shown" : "away";
  }

  #isBeforeFirst(): boolean {
    return this.#nowUs() < (this.#notes[0]?.atUs ?? Infinity);
  }

  #next(): number | null {
    const next = this.#isBeforeFirst() ? 0 : this.#at + 1;
    return next < this.#notes.length ? next : null;
  }

  #canGoBack(): boolean {
    if (this.#phase() === "shown") return this.#at > 0 || this.#isRevealed;
    return this.#isAstray || !this.#isBeforeFirst();
  }

  #forwardLabel(): string | null {
    if (this.#target !== null) return "Skip ahead";
    if (this.#next() !== null) return "Forward";
    const isAsking = this.#phase() === "shown" && this.#notes[this.#at]?.answers !== undefined;
    return isAsking && !this.#isRevealed ? "Show the answer" : null;
  }

  #add(): void {
    if (!this.saveDraft()) return;
    if (this.#scripts.valid.length < NOTES_MAX)
      return this.#pin({ index: null, note: { atUs: 0, text: "" }, error: null });
    this.#parts.showToast(toast(`A run can have ${NOTES_MAX} notes.`, "Delete one first."));
  }

  /** Pauses, and gives the draft the time and the view at which the page comes to rest. */
  #pin(draft: NoteDraft): void {
    const { playback, player } = this.#parts;
    playback.send({ type: "pause" });
    player.finishMotion();
    this.#steps.push(() => {
      const { select: _, raft: __, ...words } = draft.note;
      this.#draft = { ...draft, note: { ...words, ...this.#onScreen() } };
    });
  }

  #pinCaption(): void {
    const { atUs } = this.#onScreen();
    this.#scripts.replace(this.#notes.map((note) => ({ ...note, atUs })));
  }

  #onScreen(): Pick<Note, "atUs" | "select" | "raft"> {
    const { run, store } = this.#parts;
    const { selection, followed, comparison } = store.pending();
    // A link holds one branch, so it has nothing to compare.
    const isKept = selection !== null && !TOOLS.has(selection.kind) && comparison === null;
    return {
      atUs: run.frame?.nowUs ?? 0,
      ...(isKept && { select: formatSelection(selection) }),
      ...(followed !== defaultGroup(this.#scripts.current.run) && { raft: followed ?? METADATA }),
    };
  }

  #save(): void {
    const draft = this.#draft;
    if (draft === null) return;
    const note = withoutBlanks(draft.note);
    const error = noteError(note);
    this.#draft = error === null ? null : { ...draft, error };
    if (error !== null) return;
    const notes = inTimeOrder(this.#without(draft).toSpliced(draft.index ?? Infinity, 0, note));
    this.#write(notes);
    this.#at = notes.indexOf(note);
  }

  #without({ index }: NoteDraft): readonly Note[] {
    const notes = this.#isCaption ? this.#notes : this.#scripts.valid;
    return notes.filter((_, at) => at !== index);
  }

  #write(notes: readonly Note[], how: "write" | "replace" = "write"): void {
    const { links, store } = this.#parts;
    this.#stop();
    this.#scripts[this.#isCaption ? "replace" : how](notes);
    this.#isCaption = false;
    this.#at = Math.max(0, Math.min(this.#at, notes.length - 1));
    this.#chosen = {};
    links.notesChanged();
    if (this.#isEdited) return;
    this.#isEdited = true;
    addEventListener("beforeunload", (event) => {
      const isInUrl = store.pending().isKept || this.#parts.run.left !== null;
      if (!isInUrl || this.#scripts.others.length > 0) event.preventDefault();
    });
  }

  /** A controlled input loses its caret unless it is updated synchronously. */
  #show(): void {
    this.update();
    this.#parts.store.flush();
  }

  #publish(): void {
    const { run, store } = this.#parts;
    const { current, others, valid } = this.#scripts;
    const phase = this.#phase();
    const left = phase === "astray" ? [current] : others;
    const state: NotesState = {
      list: current.notes,
      at: this.#at,
      phase,
      validCount: valid.length,
      otherBranches: left.flatMap(({ branch }) => branch ?? []),
      chosen: this.#chosen,
      isRevealed: this.#isRevealed,
      forwardLabel: this.#forwardLabel(),
      canGoBack: this.#canGoBack(),
      isCaption: this.#isCaption,
      isClosed: this.#isClosed,
      draft: this.#draft,
    };
    const notes = current.notes.length === 0 && this.#draft === null ? null : state;
    if (isEqual(notes, store.pending().notes)) return;
    store.change({ notes });
    storeNote("notebook", run.id, { chosen: this.#chosen, draft: this.#draft });
  }
}

/** The form always offers an empty answer, and a question without answers is a text. */
function withoutBlanks({ answers = [], right, ...note }: Note): Note {
  const filled = [...answers.keys()].filter((at) => answers[at]!.trim() !== "");
  const text = note.text.trim();
  if (filled.length === 0) return { ...note, text };
  const kept = filled.map((at) => answers[at]!.trim());
  return { ...note, text, answers: kept, right: filled.indexOf(right ?? -1) };
}
