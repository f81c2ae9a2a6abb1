import { isEqual } from "@chronik/core/base";
import { isOnStage } from "../../ui/route.ts";
import type { LessonIntent } from "../../ui/screens/lesson/lesson.ts";
import type { Note, NoteIntent, NotesState } from "../../ui/screens/notes/notes.ts";
import type { ScriptTag } from "../../ui/script.ts";
import { readNote, storeNote } from "../navigation/notes.ts";
import type { Slide, Slides } from "../script/slides.ts";
import { rejectLink } from "../share/link.ts";
import { defaultGroup } from "../share/openRequest.ts";
import type { Opening } from "../share/openRequest.ts";
import type { Parsed } from "../share/parsed.ts";
import { formatSelection, METADATA } from "../share/selectionParameter.ts";
import type { SharedRun } from "../share/sharedRun.ts";
import { captionNotes, countError } from "../share/storedNotes.ts";
import { NoteEditor } from "./noteEditor.ts";
import type { NoteParts } from "./noteEditor.ts";
import type { NoteScript } from "./noteScript.ts";

/** Returns a notebook with the run's caption as its first note. */
export function openNotebook({ caption, notes = [], viewAtUs, run }: Opening): Parsed<Notebook> {
  const atUs = Math.min(viewAtUs ?? 0, notes[0]?.atUs ?? Infinity);
  const all = [...captionNotes(caption, atUs), ...notes];
  const error = countError(all.length);
  if (error !== null) return rejectLink(`${error}.`, "Shorten its caption.");
  const isCaption = notes.length === 0 && caption !== "";
  const script = { actions: run.actions, notes: all, isCaption, uncheckedUs: [] };
  return { ok: true, value: new Notebook(script) };
}

const TAGS: Readonly<Record<NotesState["phase"], readonly ScriptTag[]>> = {
  shown: ["shown"],
  playing: ["playing"],
  away: [],
  offScript: ["offScript"],
};

/**
 * A run's notes as slides, which it reaches by seeking. A place is a note's index, or one more for the answer to the
 * last note's question. The notebook stays with a run that is closed.
 */
export class Notebook implements Slides<number> {
  readonly marksActions = false;
  readonly editor: NoteEditor;
  #parts!: NoteParts;
  #isClosed = false;
  #at = 0;
  #isRevealed = false;
  #chosen: NotesState["chosen"] = {};
  /** The note at which playback stops. */
  #target: number | null = null;
  /** The steps to the current note. Each waits until the page shows the outcome of the one before it. */
  #steps: (() => void)[] = [];

  constructor(script: NoteScript) {
    this.editor = new NoteEditor(script, (index, goes) => this.#scriptChanged(index, goes));
  }

  /** The notes, as a link or a file stores them. */
  get stored(): Pick<SharedRun, "caption" | "notes"> {
    const notes = this.#notes;
    if (this.#isCaption) return { caption: notes.map(({ text }) => text).join("") };
    return { caption: "", ...(notes.length > 0 && { notes }) };
  }

  get #notes(): readonly Note[] {
    return this.editor.script.notes;
  }

  get #isCaption(): boolean {
    return this.editor.script.isCaption;
  }

  get #isArriving(): boolean {
    return this.#steps.length > 0;
  }

  /** Call whenever its run opens. Returns the times for the worker, with the first note's if it `starts` there. */
  attach(parts: NoteParts, starts: boolean): { viewAtUs?: number; untilUs?: number } {
    this.#chosen = readNote("notebook", parts.run.id)?.chosen ?? this.#chosen;
    this.#parts = parts;
    this.#target = null;
    this.#steps = [];
    this.editor.attach(parts);
    const near = this.editor.nearNotes;
    if (starts && near.length > 0) this.#arrive(0);
    this.#publish();
    if (near.length === 0) return {};
    return { untilUs: near.at(-1)!.atUs, ...(starts && { viewAtUs: near[0]!.atUs }) };
  }

  /** Call after each of the worker's frames, and once per animation frame. */
  update(): void {
    const { run, player, playback } = this.#parts;
    if (run.branch === null || run.frame === null) return this.#publish();
    this.editor.update();
    const target = this.#target;
    if (target !== null) {
      const isThere = player.nowUs() >= this.#notes[target]!.atUs;
      if (isThere) playback.send({ type: "pause" });
      if (this.editor.isOffScript || !playback.getSnapshot().hasTag("runs")) this.#stop();
      if (isThere) this.#arrive(target);
    }
    while (this.#isArriving && player.isSettled()) this.#steps.shift()!();
    if (!this.#isArriving && this.#target === null) this.#followPlayhead();
    this.#publish();
  }

  get current(): Slide<number> | null {
    const { run, store } = this.#parts;
    const count = this.#notes.length;
    // A caption does not take the stage's keys.
    if (count === 0 || (this.#isCaption && isOnStage(store.pending()))) return null;
    const phase = this.#phase();
    const isBeforeFirst = phase !== "offScript" && this.#nowUs() < this.#notes[0]!.atUs;
    const place = isBeforeFirst ? -1 : this.#isRevealed ? count : this.#at;
    const asks = phase === "shown" && this.#notes[place]?.answers !== undefined;
    const forward = phase === "playing" ? "Skip ahead" : "Forward";
    const label = place + 1 < count ? forward : asks ? "Show the answer" : null;
    return {
      id: run.id,
      tags: asks ? [...TAGS[phase], "question"] : TAGS[phase],
      position: { at: this.#at, count },
      place: isBeforeFirst ? null : this.#at,
      next: label === null ? null : { label, place: place + 1 },
      previous: place > 0 ? { place: place - 1 } : null,
    };
  }

  show(index: number): void {
    const { run, playback, player } = this.#parts;
    const { atUs } = this.#notes[index]!;
    this.#leave();
    playback.send({ type: "jump" });
    if (this.editor.isOffScript) this.editor.returnToScript(atUs);
    else player.jump({ kind: "seek", toUs: atUs });
    this.#arrive(index);
    // A seek ends where the branch does.
    this.#steps.unshift(() => {
      const spanUs = atUs - run.frame!.nowUs;
      if (spanUs > 0 && !run.frame!.inPast) player.jump({ kind: "runFor", spanUs });
    });
    this.#publish();
  }

  play(index: number): void {
    const { playback, player, selector, store } = this.#parts;
    const note = this.#notes[index];
    if (this.editor.isOffScript) {
      this.show(this.#at);
      this.#steps.push(() => this.play(index));
    } else if (note === undefined) this.#isRevealed = true;
    else if (note.atUs === this.#nowUs()) this.show(index);
    else {
      const { selection } = store.pending();
      if (selection !== null && formatSelection(selection) !== note.select)
        selector.select(null, "replace");
      this.#leave();
      this.#target = index;
      player.stopAt(note.atUs);
      playback.send({ type: "play" });
    }
    this.#publish();
  }

  handle(intent: LessonIntent): void {
    if (intent.kind === "choose") this.#chosen = { ...this.#chosen, [this.#at]: intent.answer };
    this.#flush();
  }

  edit(intent: NoteIntent): void {
    this.#isClosed = intent.kind === "close";
    if (intent.kind === "open") this.show(intent.index);
    else this.editor.handle(intent, this.#at);
    this.#flush();
  }

  #scriptChanged(index: number, goes: boolean): void {
    this.#stop();
    this.#steps = [];
    this.#chosen = {};
    this.#isClosed = false;
    this.#at = Math.max(0, Math.min(index < 0 ? this.#at : index, this.#notes.length - 1));
    if (goes && index >= 0) this.show(index);
  }

  #leave(): void {
    this.#stop();
    this.#steps = [];
    this.#parts.store.change({ toast: null, problem: null });
  }

  #stop(): void {
    this.#target = null;
    this.#parts.player.stopAt(null);
  }

  /** Shows a note's group and selection once the playhead is at its time, where they may not exist. */
  #arrive(index: number): void {
    const { selector } = this.#parts;
    const run = { ...this.#parts.run.opening.run, actions: this.editor.script.actions };
    const { select = null, raft = defaultGroup(run) } = this.#notes[index]!;
    this.#at = index;
    this.#isRevealed = false;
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
    // The script resumes at the note from which the user left it.
    this.#at = this.editor.isOffScript ? Math.min(this.#at, at) : at;
    this.#isRevealed = false;
  }

  #nowUs(): number {
    const isKnown = this.#isArriving || this.#isCaption;
    return (isKnown ? this.#notes[this.#at]?.atUs : undefined) ?? this.#parts.player.nowUs();
  }

  #phase(): NotesState["phase"] {
    if (this.editor.isOffScript && !this.#isArriving) return "offScript";
    if (this.#target !== null) return "playing";
    return this.#notes[this.#at]?.atUs === this.#nowUs() ? "shown" : "away";
  }

  /** A controlled input loses its caret unless it is updated synchronously. */
  #flush(): void {
    this.update();
    this.#parts.store.flush();
  }

  #publish(): void {
    const { run, store } = this.#parts;
    const { script, draft, listedActions } = this.editor;
    const list = script.notes;
    const state: NotesState = {
      list,
      at: this.#at,
      phase: this.#phase(),
      unchecked: [...list.keys()].filter((at) => script.uncheckedUs.includes(list[at]!.atUs)),
      actions: listedActions,
      chosen: this.#chosen,
      isRevealed: this.#isRevealed,
      isCaption: script.isCaption,
      isClosed: this.#isClosed,
      draft,
    };
    const notes = list.length === 0 && draft === null ? null : state;
    if (isEqual(notes, store.pending().notes)) return;
    store.change({ notes });
    storeNote("notebook", run.id, { chosen: this.#chosen, draft });
  }
}
