import { NO_NODE } from "../../../base/ids.ts";
import type { Index } from "../../../base/ids.ts";
import type { PartitionMetadata } from "../../../metadata/index.ts";
import { assertMatches } from "../componentRun.ts";
import { SELF, TOPICS } from "./scratchBroker.ts";
import type { ScratchBroker } from "./scratchBroker.ts";

/** A partition as the broker last saw it. */
interface Seen {
  readonly topicId: string;
  readonly known: PartitionMetadata;
  /** The first epoch of the broker's uninterrupted leadership; undefined unless it may lead. */
  readonly leadsSince: number | undefined;
}

/** The roles and logs that follow from a broker's metadata, and from how it has learned of each leader epoch. */
export class RoleSpec {
  readonly #scratch: ScratchBroker;
  #seen = new Map<string, Seen>();

  constructor(scratch: ScratchBroker) {
    this.#scratch = scratch;
  }

  changeMetadata(): void {
    const scratch = this.#scratch;
    const [before, isSnapshot] = [this.#seen, scratch.oneIn(3)];
    const isReplay = scratch.appliedIndex < scratch.recoveredIndex;
    scratch.changeMetadata(isSnapshot);
    const { metadata, appliedIndex, recoveredIndex, canVote, context } = scratch;
    const isOld = context.partitions.isFromEarlierIncarnation(appliedIndex as Index);
    assertMatches("whether its last entry is old", isOld, appliedIndex <= recoveredIndex);
    const isCaughtUp = appliedIndex >= recoveredIndex || metadata.nodes.has(SELF);
    if (!isCaughtUp) assertMatches("its number of logs", scratch.replicas.size, TOPICS.length);
    this.#seen = new Map();
    for (const known of isCaughtUp && canVote ? metadata.partitions.values() : []) {
      const { topic, leader, leaderEpoch, replicas } = known;
      const { topicId } = metadata.topics.get(topic)!;
      const old = before.get(topic)?.topicId === topicId ? before.get(topic) : undefined;
      // An earlier incarnation may have led in an epoch of unknown age, and a snapshot may skip other leaders.
      const mayLead = replicas.length === 1 || !(isReplay || (isSnapshot && old === undefined));
      const inherited = replicas.length === 1 || !isSnapshot ? old?.leadsSince : undefined;
      const since = leader === SELF && mayLead ? (inherited ?? leaderEpoch) : undefined;
      const leadsSince = old?.known.leaderEpoch === leaderEpoch ? old.leadsSince : since;
      this.#seen.set(topic, { topicId, known, leadsSince });
    }
    for (const topic of TOPICS) this.#check(topic, isCaughtUp && canVote);
  }

  #check(topic: string, hasRoles: boolean): void {
    const { partitions } = this.#scratch.context;
    const seen = this.#seen.get(topic);
    const own = seen?.known.replicas.includes(SELF) ? seen : undefined;
    const { known, topicId, leadsSince } = own ?? {};
    const key = `${topic}-0`;
    if (hasRoles) assertMatches(`the topic of ${key}`, partitions.logs.get(key)?.topicId, topicId);
    const led = partitions.led.get(key);
    const leadership = led && [led.metadata, led.leadsSinceEpoch, led.followers.size + 1];
    const due = leadsSince === undefined ? undefined : [known, leadsSince, known?.replicas.length];
    assertMatches(`its leadership of ${key}`, leadership, due);
    const awaited = known?.leader === SELF && leadsSince === undefined ? known : undefined;
    assertMatches("a partition without an epoch", partitions.ledBeforeRestart.get(key), awaited);
    const followed = known?.leader === SELF || known?.leader === NO_NODE ? undefined : known;
    assertMatches("a followed partition", partitions.followedOf(key)?.metadata, followed);
    const listed = [...partitions.followed.values()].flat().filter(({ log }) => log.key === key);
    const fetched = listed.map(({ metadata }) => metadata);
    assertMatches("its partitions to fetch", fetched, followed ? [followed] : []);
  }
}
