import type { AssignmentView, ClientView, WorldView } from "@chronik/core/view";
import { phrase } from "../partition/picture.ts";
import type { Phrase } from "../partition/picture.ts";

/** The groups that read a topic, over one span of time. */
export interface GroupsPicture {
  readonly fromUs: number;
  readonly toUs: number;
  readonly groups: readonly GroupPicture[];
}

export interface GroupPicture {
  readonly name: string;
  readonly title: Phrase;
  readonly status: Phrase;
  readonly members: readonly { readonly name: string; readonly note: Phrase }[];
  /** The consumers that started, stopped or crashed. */
  readonly events: readonly { readonly atUs: number; readonly words: Phrase }[];
  readonly lanes: readonly { readonly name: string; readonly spans: readonly Span[] }[];
}

/** A period in which a partition has one reader, or none. */
export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
  readonly reader: string | null;
}

const SECOND_US = 1_000_000;
/** The precision of the labels. Between two ticks, the bars grow without a render. */
const TICK_US = 100_000;
const LEAD_US = 2 * SECOND_US;
const SPAN_MAX_US = 18 * SECOND_US;

/** `sinceUs` is when the step opened, or null in the Lab. */
export function groupsPicture(
  world: WorldView,
  topic: string,
  sinceUs: number | null,
): GroupsPicture {
  const changes = (world.assignments ?? []).filter((one) => one.topic === topic);
  const nowUs = Math.max(world.nowUs - (world.nowUs % TICK_US), changes.at(-1)?.atUs ?? 0);
  const firstUs = Math.min(nowUs, sinceUs ?? changes[0]?.atUs ?? 0) - LEAD_US;
  const startUs = Math.max(0, firstUs - (firstUs % SECOND_US));
  const toUs = startUs + LEAD_US * Math.max(3, Math.ceil((nowUs - startUs) / LEAD_US));
  const fromUs = Math.max(startUs, toUs - SPAN_MAX_US);
  const partitions = Object.values(world.partitions).filter(
    (one) => one.topic === topic && one.name in world.partitionDetails,
  );
  const groups = [...new Set(changes.map(({ group }) => group))]
    .toSorted()
    .map((name): GroupPicture => {
      const own = changes.filter(({ group }) => group === name);
      const consumers = world.clients.filter((one) => one.group === name && one.topic === topic);
      const view = world.groups.find((one) => one.name === name);
      const isIncremental =
        view === undefined ? consumers.some(usesKip848) : view.protocol === "consumer";
      const [long, short] = isIncremental
        ? ["Consumer protocol (KIP-848)", "KIP-848"]
        : ["Classic protocol", "Classic"];
      const state = view?.state ?? "no coordinator";
      const lanes = partitions.map((one) => ({
        name: one.name,
        spans: spansOf(own, one.partition, nowUs).filter((span) => span.toUs > fromUs),
      }));
      return {
        name,
        title: phrase("ink", `${long}: group “${name}”`, `${short}: “${name}”`, short),
        status: state === "stable" ? pausesOf(lanes) : phrase("warn", state),
        members: consumers.map((one) => ({
          name: one.name,
          note: memberNote(one, own, isIncremental),
        })),
        events: own.flatMap(({ client, cause, atUs }) =>
          cause === "rebalanced" || atUs < fromUs
            ? []
            : { atUs, words: phrase(cause === "crashed" ? "bad" : "ink", `c${client} ${cause}`) },
        ),
        lanes,
      };
    });
  return {
    fromUs,
    toUs,
    groups: groups.filter(({ members, events }) => members.length + events.length > 0),
  };
}

const usesKip848 = ({ groupProtocol }: ClientView): boolean => groupProtocol === "consumer";

function pausesOf(lanes: GroupPicture["lanes"]): Phrase {
  const count = lanes.filter(({ spans }) => spans.some(({ reader }) => reader === null)).length;
  const share = `${count} of ${lanes.length}`;
  return count === 0
    ? phrase("quiet", "stable")
    : phrase("bad", `pauses in ${share} partitions`, `pauses in ${share}`);
}

function memberNote(
  consumer: ClientView,
  changes: readonly AssignmentView[],
  isIncremental: boolean,
): Phrase {
  const count = changes.findLast(({ client }) => client === consumer.id)?.partitions.length ?? 0;
  if (consumer.isStopping) return phrase("warn", "leaving");
  if (isIncremental && !usesKip848(consumer)) return phrase("warn", "still classic", "classic");
  if (consumer.state === "failed") return phrase("bad", "failed");
  if (count === 0) return phrase("warn", consumer.state === "stable" ? "idle" : "waiting");
  return phrase("quiet", `reads ${count} ${count === 1 ? "partition" : "partitions"}`, "reading");
}

/** An expelled member may not know it yet, so the reader is the one that got the partition last. */
function spansOf(changes: readonly AssignmentView[], partition: number, nowUs: number): Span[] {
  const readers = new Set<string>();
  const starts: Omit<Span, "toUs">[] = [];
  for (const { client, partitions, atUs } of changes) {
    if (partitions.includes(partition)) readers.add(`c${client}`);
    else readers.delete(`c${client}`);
    const reader = [...readers].at(-1) ?? null;
    if (reader !== (starts.at(-1)?.reader ?? null)) starts.push({ fromUs: atUs, reader });
  }
  return starts.map((start, at) => ({ ...start, toUs: starts[at + 1]?.fromUs ?? nowUs }));
}
