import { isEqual } from "@chronik/core/base";
import type { Run } from "@chronik/core/sim";
import type { Note } from "../../ui/screens/notes/notes.ts";

/** Notes, with the run that they describe. */
export interface Script {
  readonly notes: readonly Note[];
  readonly run: Run;
  /** The branch that has this run; null if none has it any more. */
  readonly branch: string | null;
}

interface Branch {
  readonly name: string;
  readonly run: Run;
}

/** Decides which notes belong to which branch, so that neither a fork nor Undo loses one. */
export class NoteScripts {
  #current: Script;
  #others: readonly Script[] = [];
  #branch: Branch;
  /** The time from which the branch on screen differs from the script. */
  #divergedAtUs = Infinity;

  constructor(notes: readonly Note[], branch: Branch) {
    this.#current = { notes, run: branch.run, branch: branch.name };
    this.#branch = branch;
  }

  get current(): Script {
    return this.#current;
  }

  /** The scripts that the author has left by writing notes on another branch. */
  get others(): readonly Script[] {
    return this.#others;
  }

  get isAstray(): boolean {
    return this.#divergedAtUs <= (this.#current.notes.at(-1)?.atUs ?? -1);
  }

  /** The notes that hold on the branch on screen. */
  get valid(): readonly Note[] {
    const { notes, run } = this.#current;
    if (!this.isAstray) return notes;
    const endUs = this.#divergedAtUs;
    // A time shows its actions, so a note at the time of the fork has to move before it.
    const isFree = endUs > 0 && !run.actions.some(({ atUs }) => atUs === endUs);
    return notes.flatMap((note) =>
      note.atUs < endUs ? note : note.atUs === endUs && isFree ? { ...note, atUs: endUs - 1 } : [],
    );
  }

  /** Call when another branch is shown, or its actions change. A change after the last note takes the script along. */
  follow(branch: Branch): void {
    const { name, run } = branch;
    if (name === this.#branch.name && run === this.#branch.run) return;
    this.#branch = branch;
    const own = this.#others.find((script) => script.branch === name);
    if (own !== undefined) this.#switchTo(own);
    this.#divergedAtUs = divergedAtUs(this.#current.run, run);
    if (!this.isAstray) this.replace(this.#current.notes);
    else if (this.#current.branch === name) this.#current = { ...this.#current, branch: null };
  }

  /** Sets the notes of the branch on screen. A script that it has strayed from keeps its own. */
  write(notes: readonly Note[]): void {
    if (this.isAstray) this.#others = [...this.#others, this.#current];
    this.replace(notes);
  }

  /** Moves the script to the branch on screen, with these notes. */
  replace(notes: readonly Note[]): void {
    this.#current = { notes, run: this.#branch.run, branch: this.#branch.name };
    this.#divergedAtUs = Infinity;
  }

  #switchTo(script: Script): void {
    this.#others = [...this.#others.filter((other) => other !== script), this.#current];
    this.#current = script;
  }
}

function divergedAtUs({ actions: some }: Run, { actions: others }: Run): number {
  const at = some.findIndex((action, index) => !isEqual(action, others[index]));
  const first = at === -1 ? some.length : at;
  return Math.min(some[first]?.atUs ?? Infinity, others[first]?.atUs ?? Infinity);
}
