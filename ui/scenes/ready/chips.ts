import type { FlightKind, ReadyItemView, VoteView } from "@chronik/core/view";

/** One or more entries, a term and vote, or a message. */
export interface Chip {
  /** Stays the same while the chip moves from the Ready to its destination. */
  readonly key: string;
  /** Both lines list their wordings from the longest to the shortest. */
  readonly texts: readonly string[];
  readonly notes: readonly string[];
  /** A term colors an entry. A message has the color of its kind. */
  readonly color: number | "ink" | "refusal" | FlightKind;
  readonly mark: string;
}

type Entry = Pick<ReadyItemView, "index" | "term"> & {
  readonly kind?: string;
};
type Flight = NonNullable<ReadyItemView["flight"]>;

const LISTED_MAX = 3;
const MESSAGES_MAX = 2;

/** Consecutive entries share one chip. */
export function entryChips(entries: readonly Entry[], sender?: string): readonly Chip[] {
  const [first, last] = [entries[0], entries.at(-1)];
  if (first === undefined || last === undefined) return [];
  const notes = sender === undefined ? [] : [`from ${sender}`];
  const chip = { key: `entry:${last.index}`, notes, color: last.term };
  if (first.kind === "snapshot")
    return [{ ...chip, texts: ["snapshot", "snap"], mark: "snapshot" }];
  const range = `${first.index}–${last.index}`;
  if (entries.length > LISTED_MAX) {
    return [{ ...chip, texts: [`entries ${range}`, range, `…${last.index}`], mark: "" }];
  }
  const list = entries.map(({ index }) => index).join(", ");
  const texts = entries.length === 1 ? [`entry ${list}`, list] : [`entries ${list}`, list, range];
  return [{ ...chip, texts, mark: entries.map(({ index }) => `entry:${index}`).join(" ") }];
}

export function voteChip({ term, votedFor }: VoteView): Chip {
  return {
    key: `vote:${term}:${votedFor}`,
    texts: votedFor === null ? ["no vote"] : [`voted for ${votedFor}`, `vote: ${votedFor}`],
    notes: [`term ${term}`],
    color: "ink",
    mark: `term:${term}`,
  };
}

/** A hard state whose term and vote are on disk already. */
export const COMMIT_CHIP: Chip = {
  key: "commit",
  texts: ["commit index", "commit"],
  notes: [],
  color: "ink",
  mark: "",
};

/** A hard state with all three of its fields. */
export function hardStateChip(commit: number, vote: VoteView): Chip {
  const chip = voteChip(vote);
  const notes = [...chip.texts.map((text) => `term ${vote.term}, ${text}`), ...chip.notes];
  return { ...chip, key: "commit", texts: [`commit ${commit}`], notes };
}

/** Messages of one type share a chip. Unless `isComplete`, heartbeats are left out if there is anything else. */
export function messageChips(items: readonly ReadyItemView[], isComplete = false): readonly Chip[] {
  const all = items.flatMap(({ flight, index }) => (flight === null ? [] : { ...flight, index }));
  const others = all.filter(({ kind }) => kind !== "heartbeat");
  const heartbeats = all.filter(({ kind }) => kind === "heartbeat");
  const shown = isComplete || others.length === 0 ? [...heartbeats, ...others] : others;
  const typeOf = ({ kind, answer, refused, to }: Flight): string =>
    answer ? `${kind}:${refused}:${to}` : kind;
  const newest = new Map(shown.map((flight) => [typeOf(flight), flight]));
  return [...newest].slice(-MESSAGES_MAX).map(([type, flight]) => {
    const same = shown.filter((one) => typeOf(one) === type);
    const receivers = [...new Set(same.map(({ to }) => to))];
    const to = receivers.length > 2 ? `${receivers.length} nodes` : receivers.join(", ");
    const isAck = flight.kind === "append" && flight.answer && !flight.refused;
    const texts = flight.answer ? responseTexts(flight, flight.index) : REQUEST_TEXTS[flight.kind];
    const counted = isAck
      ? [...new Set(same.map(({ caption }) => caption))].join(", ")
      : `${same.length} ${flight.kind === "heartbeat" ? "heartbeat responses" : "responses"}`;
    return {
      key: `message:${type}`,
      texts: isComplete && flight.answer && same.length > 1 ? [counted, ...texts] : texts,
      notes: flight.answer ? [] : [`to ${to}`],
      color: flight.refused ? "refusal" : flight.kind,
      mark: isAck ? `entry:${flight.index}` : "",
    };
  });
}

const REQUEST_TEXTS: Readonly<Record<FlightKind, readonly string[]>> = {
  vote: ["RequestVote"],
  preVote: ["Pre-vote"],
  append: ["AppendEntries", "Append"],
  heartbeat: ["Heartbeat"],
  snapshot: ["InstallSnapshot", "Snapshot"],
  produce: ["Produce"],
  fetch: ["Fetch"],
  client: ["Request"],
};

function responseTexts({ kind, refused, to }: Flight, index: number): readonly string[] {
  const name = kind === "vote" ? "Vote" : "Pre-vote";
  if (kind === "vote" || kind === "preVote") {
    return refused ? [`${name} denied to ${to}`, "Denied"] : [`${name} for ${to}`, name];
  }
  if (kind !== "append") return [`Heartbeat reply to ${to}`, `Reply to ${to}`, "Reply"];
  if (refused) return [`Rejection to ${to}`, "Rejection"];
  return [`Ack of entry ${index} to ${to}`, `Ack ${index} to ${to}`, `Ack ${index}`];
}
