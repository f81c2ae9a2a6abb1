import type { NodeId } from "../base/ids.ts";
import type { WorldEvent } from "./worldEvent.ts";

/** An event without its contents. */
export type Moment = Pick<WorldEvent, "id" | "atUs" | "node">;

/** A batch, and the event with which a partition leader appended it. */
export interface AppendedBatch extends Moment {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly leaderEpoch: number;
  /** The events with which replicas stored the batch, and those with which they removed it. */
  readonly copies: (Moment & { untilId: number })[];
  /** Oldest first. A drop ends if a replica that still has the batch becomes the leader. */
  drops: readonly Drop[];
  acceptance: Acceptance | null;
}

/** The first successful result of a request for a batch, and the leader that reached it. */
export interface Acceptance {
  readonly acks: 0 | 1 | -1;
  readonly node: NodeId;
}

/** A range of events during which a batch is not in its partition's log. */
export interface Drop {
  /** The event with which a leader continued without the batch. It precedes a stale leader's append. */
  readonly by: Moment;
  /** That event, or the stale leader's append. */
  readonly from: Moment;
  untilId: number;
  /** Whether the same event also dropped batches that the ledger had forgotten. */
  readonly isPartial: boolean;
}

/** The drop that was in force just after an event, by default the latest one. */
export const dropOf = ({ drops }: AppendedBatch, id = Number.MAX_VALUE): Drop | undefined =>
  drops.find(({ from, untilId }) => from.id <= id && id < untilId);

/** The replicas that had the batch just after an event, by default the latest one. */
export const holdersOf = ({ copies }: AppendedBatch, id = Number.MAX_VALUE): readonly NodeId[] =>
  copies.filter((copy) => copy.id <= id && id < copy.untilId).map(({ node }) => node);
