import { nodeName } from "../../base/format.ts";
import { range } from "../../base/numbers.ts";
import type {
  Ladder,
  LadderArrow,
  LadderGlyph,
  LadderMark,
  LadderPlace,
  LadderSpan,
  LogCell,
} from "./comparison.ts";
import { factsOf, termWord } from "./facts.ts";
import { focusedChange } from "./focus.ts";
import type { Focus } from "./focus.ts";
import { CLIENT, isEarly } from "./history.ts";
import type { Message, Moment } from "./history.ts";
import {
  NO_MEMBER,
  cellAt,
  hasWon,
  isAlive,
  isUnsynced,
  markerAt,
  transactionAt,
} from "./member.ts";
import type { Member } from "./member.ts";
import type { PlayedAction } from "./record.ts";
import type { Selection, Side } from "./select.ts";

/** The facts about the schedule that a drawing depends on. */
export interface Grid {
  readonly focus: Focus;
  readonly nodeCount: number;
  readonly rowCount: number;
  readonly rowOfStep: (step: number) => number;
}

export interface Drawing extends Pick<Ladder, "marks" | "arrows" | "spans"> {
  /** The height that each row needs. */
  readonly heights: readonly number[];
}

/** The properties in which the two ladders differ, apart from their histories. */
export interface Annotations {
  /** The result of the call that differs. */
  readonly result: string;
  readonly remarks: readonly string[];
  /** The nodes to outline in the last row. */
  readonly faulty: readonly number[];
}

const PADDING = 3;
const REMARK_HEIGHT = 22;
const CAPTION_HEIGHT = 16;
/** How far an arrow descends. One that crosses a lane is flatter, so that it passes above that lane's mark. */
const NEAR_DROP = 22;
const FAR_DROP = 14;
/** The least length of a hatched span. */
const FSYNC_HEIGHT = 14;

export function draw(side: Side, selection: Selection, grid: Grid, notes: Annotations): Drawing {
  return new Pen(side, selection, grid, notes).draw();
}

type Note = Pick<LadderMark, "note" | "shortNote">;

const numbered = (word: string, numbers: string): Note => ({
  note: `${word} ${numbers}`,
  shortNote: numbers,
});

interface Lane {
  readonly at: number;
  /** The state that the node glyphs and the cells so far have shown. */
  node: Member;
  log: Member;
  /** The latest mark, and the first free pixel below it. */
  place: LadderPlace;
  bottom: number;
  /** The open stretches of the lane. */
  line: Omit<LadderSpan, "to"> | null;
  hatch: Omit<LadderSpan, "to"> | null;
}

/** Draws each selected moment as the difference between its state and what its lane has shown so far. */
class Pen {
  readonly #side: Side;
  readonly #selection: Selection;
  readonly #grid: Grid;
  readonly #notes: Annotations;
  readonly #lanes: readonly Lane[];
  readonly #marks: LadderMark[] = [];
  readonly #arrows: LadderArrow[] = [];
  readonly #spans: LadderSpan[] = [];
  readonly #heights: number[];
  readonly #departures = new Map<Message, LadderPlace>();

  constructor(side: Side, selection: Selection, grid: Grid, notes: Annotations) {
    this.#side = side;
    this.#selection = selection;
    this.#grid = grid;
    this.#notes = notes;
    this.#heights = notes.remarks.map((remark) => (remark === "" ? 0 : REMARK_HEIGHT));
    const laneCount = grid.nodeCount + (grid.focus.subject === null ? 0 : 1);
    this.#lanes = Array.from({ length: laneCount }, (_, at) => {
      const initial = side.history.initial[at];
      const member = initial ?? NO_MEMBER;
      const place = { lane: at, row: 0, y: 0 };
      const exists = initial !== undefined || at === grid.nodeCount;
      const line = exists ? lineOf(member, place) : null;
      return { at, node: member, log: member, place, bottom: 0, line, hatch: null };
    });
  }

  draw(): Drawing {
    const { moments } = this.#side.history;
    const kept = moments.filter((moment) => this.#selection.moments.has(moment));
    for (const moment of moments) {
      const lane = this.#laneOf(moment.node);
      if (lane === undefined) continue;
      if (this.#selection.moments.has(moment)) {
        const next = kept.find(({ node, frame }) => node === moment.node && frame > moment.frame);
        this.#drawMoment(moment, lane, next);
      }
      for (const message of moment.sent) {
        if (this.#selection.messages.has(message)) this.#depart(message, lane);
      }
    }
    this.#drawFinalState();
    this.#drawCuts();
    const heights = this.#heights.map((height) => (height === 0 ? 0 : height + PADDING));
    return { marks: this.#marks, arrows: this.#arrows, spans: this.#spans, heights };
  }

  #laneOf(node: number): Lane | undefined {
    return this.#lanes[node === CLIENT ? this.#grid.nodeCount : node - 1];
  }

  #drawMoment(moment: Moment, lane: Lane, next: Moment | undefined): void {
    const row = this.#side.rowOf(moment);
    const incoming = [...this.#departures].filter(([{ arrival }]) => arrival === moment);
    const lowest = ([, from]: (typeof incoming)[number]): number =>
      from.row === row ? from.y + (Math.abs(from.lane - lane.at) > 1 ? FAR_DROP : NEAR_DROP) : 0;
    // A commit comes after the append that it counts, even if the ack is not drawn.
    const acker = moment.cause && this.#laneOf(moment.cause.sender.node)?.place;
    const hasCommitted =
      moment.after.role === "leader" && moment.after.committed > moment.before.committed;
    const ackY = hasCommitted && acker?.row === row ? acker.y + FAR_DROP : 0;
    const minY = Math.max(ackY, ...incoming.map(lowest));
    const firstMark = this.#marks.length;
    const put = (glyph: LadderGlyph, note: Note = { note: "" }): void =>
      this.#put(lane, row, minY, glyph, note);
    const { after } = moment;
    const { hatch } = lane;
    if (hatch !== null && !isUnsynced(after)) {
      if (hatch.from.row === row) lane.bottom += FSYNC_HEIGHT;
      if (isAlive(after)) put({ kind: "synced", term: hatch.term ?? 0 });
    }
    // A node wins, recovers or stops as a result of the call, whereas its term has changed before it.
    const isCall = moment === this.#side.call;
    const isCallFirst = hasWon(moment) || !isAlive(moment.before) || after.condition === "stopped";
    const result: LadderGlyph = { kind: "result", text: this.#notes.result };
    const facts = factsOf(moment, this.#grid.focus.subject);
    const putTags = (ofDisk: boolean): void => {
      for (const { tag, kind } of facts) {
        if (tag !== undefined && (kind === "disk") === ofDisk) put({ kind: "tag", text: tag });
      }
    };
    // A disk's fault comes before the node's reaction to it.
    putTags(true);
    if (isCall && isCallFirst) put(result);
    if (this.#showsNode(moment, lane)) {
      put(nodeGlyph(after), { note: this.#nodeNote(moment) });
      this.#endLine(lane, lane.place);
      lane.line = lineOf(after, lane.place);
      lane.node = after;
    }
    if (hatch !== null && !isUnsynced(after))
      this.#endHatch(lane, this.#marks[firstMark] ?? lane.place);
    if (isCall && !isCallFirst) put(result);
    const isFolded =
      next !== undefined && this.#side.rowOf(next) === row && this.#foldsInto(moment, next);
    const cells = isFolded ? null : this.#cellsOf(moment, lane);
    if (cells !== null) put(cells.glyph, cells.note);
    putTags(false);
    if (this.#marks.length === firstMark) this.#advance(lane, row, minY, 4, 4);
    const { lane: at, y } = this.#marks[firstMark] ?? lane.place;
    for (const [message, from] of incoming)
      this.#arrow(message, from, { lane: at, row, y }, "arrived");
    if (this.#selection.unsynced.has(moment)) {
      lane.hatch ??= { kind: "unsynced", from: lane.place, term: after.term };
    }
  }

  #showsNode({ before, after, action, node }: Moment, { node: shown, line }: Lane): boolean {
    if (node === CLIENT) return false;
    if (shown.condition !== after.condition || line === null) return true;
    if (action?.kind === "restart" && after.condition === "stopped") return true;
    if (!isAlive(after) || after.role === null) return false;
    const hasVoted = before.vote !== after.vote && after.vote !== shown.vote;
    const isRetry = action?.kind === "timeOut" && after.role === "preCandidate";
    return shown.role !== after.role || shown.term !== after.term || hasVoted || isRetry;
  }

  #nodeNote(moment: Moment): string {
    const { before, after, node, sent, events } = moment;
    const { subject, isAboutVotes } = this.#grid.focus;
    if (after.condition === "stopped") return isAlive(before) ? "stops" : "does not start";
    if (after.condition === "paused") return "paused";
    if (after.condition === "down") {
      const isTorn = events.some(
        (event) => event.kind === "powerLost" && event.keptBytes > 0 && event.lostBytes > 0,
      );
      return isTorn ? "torn write" : "";
    }
    if (!isAlive(before)) {
      if (subject !== null) return after.terms.length > 0 ? `HW ${after.committed + 1}` : "";
      if (before.vote !== 0 && after.vote !== before.vote) return "vote lost";
      return after.term < before.term ? "term lost" : "";
    }
    if (sent.some(isEarly)) return "sends too early";
    if (after.role === "outOfIsr") return "not in ISR";
    if (after.role === "leader")
      return moment === this.#side.violation ? (subject === null ? "wins" : "leads") : "";
    const hasVoted =
      after.vote !== 0 &&
      after.vote !== node &&
      (before.vote !== after.vote || before.term !== after.term);
    const isDeciding = moment === this.#side.violation?.cause?.origin;
    return hasVoted && (isAboutVotes || isDeciding) ? `votes for ${nodeName(after.vote)}` : "";
  }

  /** Whether the next mark on the lane will show these entries anyway, as committed. */
  #foldsInto(moment: Moment, next: Moment): boolean {
    const { focus } = this.#grid;
    const { removed, committed } = focusedChange(moment.after, next.after, focus);
    const own = focusedChange(moment.before, moment.after, focus);
    const isPlain = own.removed.length + own.committed.length + removed.length === 0;
    return (
      isPlain &&
      committed.length > 0 &&
      moment.cause?.view.kind !== "produce" &&
      moment.after.role === "leader"
    );
  }

  #cellsOf(moment: Moment, lane: Lane): { glyph: LadderGlyph; note: Note } | null {
    const { focus } = this.#grid;
    const { position, subject } = focus;
    const { before, after } = moment;
    const shown = lane.log;
    const { removed, added, committed } = focusedChange(shown, after, focus);
    const isCommitShown =
      committed.length > 0 &&
      (after.role === "leader" ||
        (moment === this.#side.violation && after.committed > before.committed) ||
        (position !== null && position > before.committed && position <= after.committed));
    if (removed.length + added.length === 0 && !isCommitShown) return null;
    if (!isAlive(after) && moment !== this.#side.violation) return null;
    lane.log = after;
    const ends = (range: readonly number[]): number[] => [
      ...new Set([range.includes(position ?? -1) ? position! : range[0]!, range.at(-1)!]),
    ];
    if (added.length === 0 && removed.length > 0) {
      const cells = ends(removed).map((at): LogCell => ({
        ...cellAt(shown, at),
        state: "removed",
      }));
      const verb = isAlive(before) ? "truncates" : "loses";
      return { glyph: { kind: "cells", cells }, note: numbered(verb, spanText(removed)) };
    }
    const range = isCommitShown && removed.length === 0 ? committed : added;
    // Whether a write is on disk is shown by the hatched spans, and only where it matters.
    const cells = ends(range).map((at): LogCell => {
      const cell = cellAt(after, at);
      return cell.state === "unsynced" ? { ...cell, state: "uncommitted" } : cell;
    });
    const [one, many] = subject === null ? ["entry", "entries"] : ["offset", "offsets"];
    const note =
      removed.length > 0
        ? numbered("replaces", spanText(removed))
        : range !== committed
          ? numbered(range.length > 1 ? many : one, spanText(range))
          : subject === null
            ? numbered("commits", spanText(range))
            : focus.isAboutTransactions
              ? numbered("LSO", `${after.stableEnd}`)
              : { note: `HW ${after.committed + 1}` };
    const marker = removed.length === 0 ? markerAt(after, added.at(-1) ?? -1) : null;
    const isUniform = cells.every(({ term }) => term === cells[0]!.term);
    return {
      glyph: {
        kind: "cells",
        cells: isUniform
          ? [cells.find((cell) => cell.position === position) ?? cells.at(-1)!]
          : cells,
      },
      note: marker === null ? note : { note: marker, shortNote: "marker" },
    };
  }

  #put(lane: Lane, row: number, minY: number, glyph: LadderGlyph, note: Note): void {
    const half = glyph.kind === "node" ? 12 : glyph.kind === "synced" ? 4 : 10;
    const hasCrown = glyph.kind === "node" && glyph.role === "leader" && glyph.condition === "up";
    this.#advance(lane, row, minY, half + (hasCrown ? 8 : 0), half);
    this.#marks.push({ ...lane.place, glyph, ...note, isFaulty: false });
  }

  /** Moves down a lane to the next free place with room `above` and `below`. */
  #advance(lane: Lane, row: number, minY: number, above: number, below: number): void {
    const top = this.#notes.remarks[row] === "" ? PADDING : REMARK_HEIGHT;
    const free = lane.place.row === row ? Math.max(top, lane.bottom + 2) : top;
    const y = Math.max(minY, free + above);
    lane.place = { lane: lane.at, row, y };
    lane.bottom = y + below;
    this.#grow(row, lane.bottom);
  }

  #grow(row: number, height: number): void {
    this.#heights[row] = Math.max(this.#heights[row] ?? 0, height);
  }

  #depart(message: Message, lane: Lane): void {
    const from = lane.place;
    const target = this.#laneOf(message.to);
    if (target === undefined) return;
    if (message.arrival !== null) return void this.#departures.set(message, from);
    const { lossFrame, faultStep } = message;
    const faultRow = faultStep === null ? 0 : this.#grid.rowOfStep(faultStep);
    const row = lossFrame === null ? faultRow : this.#side.rowOf({ frame: lossFrame });
    const to =
      row > from.row
        ? { lane: target.at, row, y: 22 }
        : { lane: target.at, row: from.row, y: from.y + 10 };
    this.#grow(to.row, to.y + 9);
    this.#arrow(message, from, to, lossFrame === null ? "pending" : "lost");
  }

  #arrow(message: Message, from: LadderPlace, to: LadderPlace, fate: LadderArrow["fate"]): void {
    const { kind, answer, refused, title } = message.view;
    const wasHeld = message.faultStep !== null && fate !== "lost";
    const fault = message.flight.isDuplicate ? "duplicate" : wasHeld ? "held" : null;
    this.#arrows.push({ from, to, kind, answer, refused, fate, fault, title: title.slice(0, 80) });
  }

  #endLine(lane: Lane, to: LadderPlace): void {
    if (lane.line !== null) this.#spans.push({ ...lane.line, to });
  }

  #endHatch(lane: Lane, { row, y }: LadderPlace): void {
    if (lane.hatch !== null) this.#spans.push({ ...lane.hatch, to: { lane: lane.at, row, y } });
    lane.hatch = null;
  }

  #drawFinalState(): void {
    const { focus, rowCount } = this.#grid;
    const { final, moments } = this.#side.history;
    const row = rowCount - 1;
    const hasNodes = focus.position === null || final.some((one) => one.condition === "stopped");
    const y = hasNodes ? 28 : 20;
    for (const lane of this.#lanes) {
      const member = final[lane.at];
      const place = { lane: lane.at, row, y };
      this.#endLine(lane, place);
      this.#endHatch(lane, place);
      if (member === undefined || lane.at === this.#grid.nodeCount) continue;
      const isFaulty = this.#notes.faulty.includes(lane.at + 1);
      if (member.role === null && isAlive(member) && !(isFaulty && focus.position !== null))
        continue;
      // Two leaders of one term conflict even if one of them has crashed or stepped down since.
      const { violation } = this.#side;
      const term = violation && hasWon(violation) ? violation.after.term : null;
      const win = moments.find(
        (one) => one.node === lane.at + 1 && hasWon(one) && one.after.term === term,
      );
      const isLeading = member.role === "leader" && isAlive(member);
      const former = isFaulty && focus.isAboutVotes && !isLeading ? win?.after : undefined;
      const glyph: LadderGlyph =
        focus.position === null || member.condition === "stopped"
          ? nodeGlyph(former ?? member)
          : { kind: "cells", cells: [finalCell(member, final, focus.position, focus.isAboutDisk)] };
      const note = former ? "was leader" : stateNote(member, final, focus);
      this.#marks.push({ ...place, glyph, note, isFaulty });
    }
    this.#grow(row, y + 16 + CAPTION_HEIGHT);
  }

  #drawCuts(): void {
    const { nodeCount, rowCount, rowOfStep } = this.#grid;
    const open = new Map<string, Omit<LadderSpan, "to">>();
    const close = (key: string, row: number, y: number): void => {
      const span = open.get(key)!;
      this.#spans.push({ ...span, to: { lane: span.from.lane, row, y } });
      open.delete(key);
    };
    for (const [at, played] of this.#side.history.playback.actions.entries()) {
      const row = rowOfStep(at + 1);
      const cuts = new Map(
        cutsOf(played, nodeCount).map((cut) => [`${cut.lane} ${cut.label}`, cut]),
      );
      for (const key of open.keys()) if (!cuts.has(key)) close(key, row, 12);
      for (const [key, { lane, label }] of cuts) {
        if (!open.has(key))
          open.set(key, { kind: "cut", from: { lane, row, y: 12 }, term: null, label });
      }
    }
    for (const key of open.keys()) close(key, rowCount - 1, 0);
  }
}

/** The gaps between lanes that the network does not cross. A cut link ends in the gap before its receiver. */
function cutsOf(
  { cuts, cutLinks }: PlayedAction,
  nodeCount: number,
): { lane: number; label: string }[] {
  const gaps = range(0, nodeCount - 2).filter((lane) =>
    cuts.some((nodes) => nodes.includes(lane + 1) !== nodes.includes(lane + 2)),
  );
  const links = cutLinks.flatMap(({ from, to }) => {
    const isMutual = cutLinks.some((other) => other.from === to && other.to === from);
    if (isMutual && from > to) return [];
    const label = `${nodeName(from)}${isMutual ? "↔" : "→"}${nodeName(to)}`;
    return { lane: from < to ? to - 2 : to - 1, label };
  });
  return [...gaps.map((lane) => ({ lane, label: "" })), ...links];
}

function lineOf(member: Member, from: LadderPlace): Omit<LadderSpan, "to"> {
  const term = member.role === null ? null : member.term;
  return { kind: isAlive(member) ? "up" : "down", from, term };
}

function nodeGlyph({ term, role, condition }: Member): LadderGlyph {
  return { kind: "node", term, role: role ?? "follower", condition };
}

const spanText = (range: readonly number[]): string =>
  range.length === 1 ? String(range[0]) : `${range[0]}–${range.at(-1)}`;

const isDisputed = (all: readonly Member[], position: number): boolean =>
  new Set(all.flatMap(({ terms, first }) => terms[position - first] ?? [])).size > 1;

/** Where the nodes disagree on an entry's term, it does not matter whether the entry is on disk. */
function finalCell(
  member: Member,
  all: readonly Member[],
  position: number,
  isAboutDisk: boolean,
): LogCell {
  const cell = cellAt(member, position);
  if (isAboutDisk && cell.state === "committed" && position > member.synced)
    return { ...cell, state: "unsynced" };
  return cell.state === "unsynced" && isDisputed(all, position)
    ? { ...cell, state: "uncommitted" }
    : cell;
}

/** Describes a node in the last row, in a word or two. */
export function stateNote(
  member: Member,
  all: readonly Member[],
  { position, subject, isAboutVotes, isAboutDisk, isAboutTransactions }: Focus,
): string {
  const part = isAboutTransactions ? transactionAt(member, position ?? -1) : null;
  if (part !== null) return part;
  if (isAboutTransactions && isAlive(member) && (position ?? Infinity) < member.stableEnd)
    return "stable";
  if (position !== null && member.condition !== "stopped") {
    const { state, term } = finalCell(member, all, position, isAboutDisk);
    if (state === "uncommitted" && isDisputed(all, position)) return `${termWord(subject)} ${term}`;
    // A follower learns of a commit later than its leader.
    if (state === "uncommitted" && all.some((one) => one.committed >= position)) return "on disk";
    if (state === "compacted") return subject === null ? "in snapshot" : "deleted";
    return state === "unsynced" ? "not on disk" : state;
  }
  if (member.condition !== "up") return member.condition;
  if (member.role === "leader" && isAboutVotes) return "leader";
  if (isAboutVotes && all[member.vote - 1] === member) return "voted self";
  if (isAboutVotes) return member.vote === 0 ? "no vote" : `voted ${nodeName(member.vote)}`;
  return subject === null ? `commit ${member.committed}` : `HW ${member.committed + 1}`;
}
