import { readNote, storeNote } from "../navigation/notes.ts";
import type { NoteScript } from "./noteScript.ts";

/** Session storage holds about five million characters for all runs of a tab. */
const STORED_LENGTH_MAX = 250_000;

/** The versions of a script, for Undo and Redo. A reload keeps those near the current one. */
export class Versions {
  readonly #runId: string;
  #list: readonly NoteScript[];
  #at: number;

  constructor(runId: string, opened: NoteScript) {
    const { list, at } = readNote("versions", runId) ?? { list: [opened], at: 0 };
    this.#runId = runId;
    this.#list = list;
    this.#at = at;
  }

  get isEmpty(): boolean {
    return this.#list.length === 1;
  }

  /** The current version for 0, and the target of Undo for -1 and of Redo for 1. */
  at(offset: number): NoteScript | undefined {
    return this.#list[this.#at + offset];
  }

  /** Replaces the current version and all later ones. */
  branchOff(...scripts: readonly NoteScript[]): void {
    this.#list = [...this.#list.slice(0, this.#at), ...scripts];
    this.move(scripts.length - 1);
  }

  move(by: number): void {
    this.#at += by;
    const reach = Math.floor(STORED_LENGTH_MAX / JSON.stringify(this.at(0)).length);
    const from = Math.max(0, this.#at - reach);
    const list = this.#list.slice(from, this.#at + reach + 1);
    storeNote("versions", this.#runId, list.length > 1 ? { list, at: this.#at - from } : null);
  }
}
