import { cached } from "../../../core/base/maps.ts";
import type { Struct } from "../protocol/codec.ts";
import type { Applications, Command, Fact, Observation } from "./applications.ts";

/** The events since the last report, and the state of the group. */
interface Progress {
  readonly facts: readonly Observation[];
  /** The number of partitions that each running consumer owns. */
  readonly owned: ReadonlyMap<number, number>;
}

export type Condition = (progress: Progress) => boolean;

/** The optional parts of a report. */
export type Detail = Fact["kind"] | "removed";

/** A member that is removed later than this after its cause has waited for its session, which is at least 15 s. */
const SESSION_MS_MIN = 7_000;
const DEPARTURES: Partial<Record<Fact["kind"], string>> = {
  missedDeadline: "its deadline",
  stopped: "its stop",
  crashed: "its crash",
};

interface Member {
  readonly client: number;
  readonly instanceId: string | null;
}

/** Follows the consumers of a case and the members of their group, and reports them without exact times. */
export class GroupWatch {
  readonly #applications: Applications;
  /** The number of observations that have been read. */
  #readCount = 0;
  readonly #owned = new Map<number, number>();
  #facts: Observation[] = [];
  #members = new Map<string, Member>();
  /** When the coordinator was first seen without a member, and whether another had taken its instance id. */
  readonly #removals: { client: number; atMs: number; isReplaced: boolean }[] = [];
  /** For each consumer, the possible causes of a removal that have not yet had that effect. */
  readonly #departures = new Map<number, Observation[]>();

  constructor(applications: Applications) {
    this.#applications = applications;
  }

  take(command: Command): void {
    this.#applications.take(command);
  }

  close(): void {
    this.#applications.close();
  }

  /** Reads observations until the condition holds. Later ones are left for the next report. */
  reaches(condition: Condition): boolean {
    const observations = this.#applications.observations();
    while (!condition({ facts: this.#facts, owned: this.#owned })) {
      if (this.#readCount === observations.length) return false;
      this.#read(observations[this.#readCount++]!);
    }
    return true;
  }

  /** Takes the members in a response to DescribeGroups or ConsumerGroupDescribe. */
  see(described: readonly Struct[], atMs: number): void {
    const members = new Map<string, Member>(
      described.map(({ memberId, clientId, instanceId, groupInstanceId }) => [
        memberId,
        { client: Number(clientId.slice(1)), instanceId: instanceId ?? groupInstanceId ?? null },
      ]),
    );
    const instanceIds = new Set([...members.values()].map(({ instanceId }) => instanceId));
    for (const [memberId, { client, instanceId }] of this.#members) {
      const isReplaced = instanceId !== null && instanceIds.has(instanceId);
      if (!members.has(memberId)) this.#removals.push({ client, atMs, isReplaced });
    }
    this.#members = members;
  }

  /** One line per consumer, because their order among each other varies. */
  report(omitted: readonly Detail[]): string[] {
    const facts = this.#facts.filter(({ kind }) => !omitted.includes(kind));
    const clients = [...new Set(facts.map(({ client }) => client))].sort((a, b) => a - b);
    const removals = this.#removals.splice(0).map(({ client, atMs, isReplaced }) => {
      const cause = this.#departures.get(client)?.shift();
      if (isReplaced) return `coordinator: replaces c${client}`;
      if (cause === undefined) return `coordinator: removes c${client}`;
      const delay = atMs - cause.atMs > SESSION_MS_MIN ? "a session timeout after" : "at";
      return `coordinator: removes c${client} ${delay} ${DEPARTURES[cause.kind]}`;
    });
    this.#facts = [];
    return [
      ...clients.map((id) => `c${id}: ${storyOf(facts.filter(({ client }) => client === id))}`),
      ...(omitted.includes("removed") ? [] : removals.sort()),
    ];
  }

  #read(observation: Observation): void {
    const { client, kind } = observation;
    if (kind === "owns" && observation.count === (this.#owned.get(client) ?? 0)) {
      return void this.#owned.set(client, observation.count);
    }
    this.#facts.push(observation);
    if (kind === "owns") this.#owned.set(client, observation.count);
    if (kind in DEPARTURES) cached(this.#departures, client, () => []).push(observation);
    // Kafka's consumer shows the loss of its partitions only at its next poll, and not always.
    if (kind in DEPARTURES || kind === "failed") this.#owned.delete(client);
  }
}

/** Such as "owns 1, processes 0:0-4, crashes". */
function storyOf(facts: readonly Fact[]): string {
  const phrases: string[] = [];
  let first = 0;
  for (const [at, fact] of facts.entries()) {
    const isContinued = follows(facts[at + 1], fact);
    if (!follows(fact, facts[at - 1])) first = at;
    if (!isContinued) phrases.push(phraseOf(facts[first]!, at - first));
  }
  return phrases.join(", ");
}

function follows(next: Fact | undefined, fact: Fact | undefined): boolean {
  if (next?.kind !== "processed" || fact?.kind !== "processed") return false;
  return next.partition === fact.partition && next.offset === fact.offset + 1;
}

/** `more` counts the records that follow a processed one. */
function phraseOf(fact: Fact, more: number): string {
  switch (fact.kind) {
    case "owns":
      return `owns ${fact.count}`;
    case "processed":
      return `processes ${fact.partition}:${fact.offset}${more > 0 ? `-${fact.offset + more}` : ""}`;
    case "poison":
      return `poison at ${fact.partition}:${fact.offset}`;
    case "commitFailed":
      return `commit fails (${fact.error})`;
    case "failed":
      return `fails (${fact.error})`;
    case "missedDeadline":
      return "misses its deadline";
    case "stopped":
      return "stops";
    case "crashed":
      return "crashes";
  }
}
