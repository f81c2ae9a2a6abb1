import type { FlightKind, ReadyItemView, VoteView } from "@chronik/core/view";

/** One or more entries, a term and vote, or a message. */
export interface Chip {
  /** Stays the same while the chip moves from the Ready to its destination. */
  readonly key: string;
  /** From the longest to the shortest. */
  readonly texts: readonly string[];
  readonly note: string;
  /** For a message whose note does not fit. */
  readonly shortNote?: string;
  /** A term colors an entry. A message has the color of its kind. */
  readonly color: number | "ink" | "refusal" | FlightKind;
  readonly mark: string;
}

type Entry = Pick<ReadyItemView, "index" | "term"> & { readonly kind?: string };
type Flight = NonNullable<ReadyItemView["flight"]>;

const LISTED_MAX = 3;
const MESSAGES_MAX = 2;

/** Consecutive entries share one chip. */
export function entryChips(entries: readonly Entry[], sender?: string): readonly Chip[] {
  const [first, last] = [entries[0], entries.at(-1)];
  if (first === undefined || last === undefined) return [];
  const note = sender === undefined ? "" : `from ${sender}`;
  const chip = { key: `entry:${last.index}`, note, color: last.term };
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
    note: `term ${term}`,
    color: "ink",
    mark: `term:${term}`,
  };
}

/** A hard state whose term and vote are on disk already. */
export const COMMIT_CHIP: Chip = {
  key: "commit",
  texts: ["commit index", "commit"],
  note: "",
  color: "ink",
  mark: "",
};

/** Messages of one type share a chip. Heartbeats are left out if there is anything else. */
export function messageChips(items: readonly ReadyItemView[]): readonly Chip[] {
  const all = items.flatMap(({ flight, index }) => (flight === null ? [] : { ...flight, index }));
  const others = all.filter(({ kind }) => kind !== "heartbeat");
  const shown = others.length > 0 ? others : all;
  const typeOf = ({ kind, answer, refused, to }: Flight): string =>
    answer ? `${kind}:${refused}:${to}` : kind;
  const newest = new Map(shown.map((flight) => [typeOf(flight), flight]));
  return [...newest].slice(-MESSAGES_MAX).map(([type, flight]) => {
    const receivers = [...new Set(shown.filter((one) => typeOf(one) === type).map(({ to }) => to))];
    const to = receivers.length > 2 ? `${receivers.length} nodes` : receivers.join(", ");
    const isAck = flight.kind === "append" && flight.answer && !flight.refused;
    return {
      key: `message:${type}`,
      texts: flight.answer ? responseTexts(flight, flight.index) : REQUEST_TEXTS[flight.kind],
      note: flight.answer ? "" : `to ${to}`,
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
