import type { Action, Run } from "@chronik/core/sim";
import type { PageState, Selection } from "../../ui/page.ts";
import { missingReason, withName } from "../../ui/screens/lab/selection.ts";
import type { HistoryMethod } from "./course.ts";
import type { Opening } from "../share/openRequest.ts";
import { shorten } from "../share/parsed.ts";
import {
  formatSelection,
  parseGroup,
  parseSelection,
  withGroup,
  withSelection,
} from "../share/selectionParameter.ts";
import type { PageStore } from "../app/store.ts";
import { isCovered } from "../../ui/shared/isCovered.ts";

/** These open on top of another selection, to which Escape returns. */
const STACKED: ReadonlySet<Selection["kind"]> = new Set(["why", "message", "messages", "requests"]);

/** Keeps the Lab's selection and its followed Raft group in the store, the address and the browser's history. */
export class Selector {
  readonly #store: PageStore;
  /**
   * The state of all history entries of the open run, so that Back and Forward between them do not reopen it.
   * Null for a lesson or edited code, whose address does not lead to the Lab.
   */
  #visit: string | null = null;
  /** The run's address, which an older history entry lacks if the user has acted since. */
  #address = "";
  /** The text of an address's selection, until the run has shown whether it exists. */
  #unchecked: string | null = null;
  #hasOpened = false;

  #defaultGroup: string | null = null;
  readonly #onFollow: (partition: string | null) => void;

  constructor(store: PageStore, onFollow: (partition: string | null) => void) {
    this.#store = store;
    this.#onFollow = onFollow;
    store.subscribe((state, previous) => {
      const hasEnded = previous.comparison !== null && state.comparison === null;
      if (hasEnded && state.selection?.kind === "compare") this.select(null, "replaceState");
      const named = state.selection && withName(state.selection, state);
      if (named !== state.selection) this.select(named, "replaceState");
      const isAnswered = state.explanation !== null && state.explanation !== previous.explanation;
      if (isAnswered && state.selection?.kind === "why") this.check();
      if (state.message !== null && previous.message === null) this.check();
    });
  }

  /** Records a new run in the history. A run that is opened from the address takes its selection from there. */
  open({ address, followed }: Opening, method: HistoryMethod, isAddressable: boolean): void {
    const { selection, lesson } = this.#store.pending();
    const isFromAddress = method === "replaceState";
    // The Admin panel opens runs with other settings, and selecting in the first visit opens the Lab's run.
    const isKept = !isFromAddress && (selection?.kind === "admin" || lesson !== null);
    const kept = isKept && selection !== null ? formatSelection(selection) : null;
    const text = isAddressable ? (isFromAddress ? selectionText() : kept) : null;
    const known: unknown = isFromAddress ? history.state : null;
    const visit =
      typeof known === "string" ? known : `${performance.timeOrigin + performance.now()}`;
    this.#visit = isAddressable ? visit : null;
    this.#unchecked = text;
    this.#address = address;
    this.#defaultGroup = followed;
    this.#store.change({
      selection: parseSelection(text ?? ""),
      selectionsBelow: [],
      followed: isAddressable && isFromAddress ? parseGroup(location.search, followed) : followed,
    });
    this.#write(method);
    // The Lab is usable while its first run loads, which takes a while for a live cluster.
    if (!this.#hasOpened && selection !== null) this.select(selection);
    this.#hasOpened = true;
  }

  /** Call when the address of the open run changes. */
  moveTo(address: string): void {
    this.#address = address;
    this.#write("replaceState");
  }

  select(selection: Selection | null, method: HistoryMethod = "pushState"): void {
    const { selection: before, selectionsBelow, embed } = this.#store.pending();
    if (isSame(selection, before)) return;
    // One message replaces another, so that Escape does not lead through all of them.
    const isReplaced =
      before === null || (before.kind === "message" && selection?.kind === "message");
    const trail = isReplaced ? selectionsBelow : [...selectionsBelow, before];
    const at = trail.findIndex((one) => isSame(one, selection));
    const isStacked = selection !== null && STACKED.has(selection.kind);
    this.#unchecked = null;
    this.#store.change({
      selection,
      selectionsBelow: at >= 0 ? trail.slice(0, at) : isStacked ? trail : [],
      ...focusOf(selection),
    });
    // An embedded page shares its history with the page around it.
    if (this.#visit !== null) this.#write(embed === null ? method : "replaceState");
  }

  follow(followed: string | null): void {
    if (followed === this.#store.pending().followed) return;
    this.#store.change({ followed });
    this.#onFollow(followed);
    if (this.#visit !== null) this.#write("replaceState");
  }

  /** Call once the run has opened. Returns to the run's own group if the address names one that it never has. */
  checkGroup({ actions }: Run): void {
    const { followed, world } = this.#store.pending();
    if (followed === null || followed === this.#defaultGroup || world?.raft.followed?.group != null)
      return;
    const isCreated = (action: Action): boolean =>
      action.kind === "createTopic" &&
      action.replicationMode === "raft" &&
      Array.from({ length: action.partitionCount }, (_, at) => `${action.topic}-${at}`).includes(
        followed,
      );
    if (actions.some(isCreated)) return;
    this.select(null, "replaceState");
    this.follow(this.#defaultGroup);
    const title = `This link follows the Raft group "${shorten(followed)}", which does not exist.`;
    const detail = "Only a partition in raft mode has a group. The overview is shown instead.";
    this.#store.change({ problem: { title, detail } });
  }

  /** Follows Back or Forward to another selection in the open run. Returns false for any other entry. */
  revisit(): boolean {
    if (isCovered(this.#store.pending())) return false;
    if (this.#visit === null || history.state !== this.#visit) return false;
    this.select(parseSelection(selectionText() ?? ""), "replaceState");
    this.#write("replaceState");
    return true;
  }

  /** Call once the run has opened. Returns to the overview if the address selects nothing that exists. */
  check(): void {
    const state = this.#store.pending();
    const { selection, explanation } = state;
    const text = this.#unchecked;
    if (text === null || (selection?.kind === "why" && explanation === null)) return;
    if (selection?.kind === "message" && state.message === null) return;
    this.#unchecked = null;
    const reason = selection === null ? "It is not a selection." : missingReason(selection, state);
    if (reason === null) return this.#store.change(focusOf(selection));
    this.select(null, "replaceState");
    const title = `This link selects "${shorten(text)}", which does not exist.`;
    this.#store.change({ problem: { title, detail: `${reason} The overview is shown instead.` } });
  }

  #write(method: HistoryMethod): void {
    const { selection, followed } = this.#store.pending();
    const address =
      this.#visit === null
        ? this.#address
        : withSelection(withGroup(this.#address, followed, this.#defaultGroup), selection);
    history[method](this.#visit, "", address);
  }
}

const selectionText = (): string | null => new URLSearchParams(location.search).get("select");

const isSame = (one: Selection | null, other: Selection | null): boolean =>
  (one && formatSelection(one)) === (other && formatSelection(other));

/** Shortcuts and forms act on the node or partition that was selected last. */
function focusOf(selection: Selection | null): Partial<PageState> {
  if (selection !== null && "node" in selection) return { selectedNode: selection.node };
  return selection?.kind === "partition" ? { selectedPartition: selection.partition } : {};
}
