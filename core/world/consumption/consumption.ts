import { cached } from "../../base/maps.ts";
import type { Action } from "../../actions/actions.ts";
import type { ConsumerEvent } from "../../clients/consumer/consumerEvent.ts";
import type { AssignmentChange, ProcessedRun, Seek } from "../../clients/history.ts";
import type { WorldEvent } from "../worldEvent.ts";
import { GroupHistory } from "./groupHistory.ts";
import type { Lane } from "./lane.ts";
import type { LogSummary } from "./logSummary.ts";
import { SAMPLE_US } from "./trend.ts";

/** A partition. Without a `topicId`, it is that of the newest topic with the name. */
export interface Place {
  readonly topic: string;
  readonly partition: number;
  readonly topicId?: string;
}

/** The ledger's record of who has processed which records, for each group and partition. */
export class Consumption {
  readonly groups = new Map<string, GroupHistory>();
  readonly #logOf: (place: Place) => LogSummary | undefined;
  readonly #processors = new Set<number>();
  #sampleAtUs = Infinity;

  constructor(logOf: (place: Place) => LogSummary | undefined) {
    this.#logOf = logOf;
  }

  get sizeBytes(): number {
    return [...this.groups.values()].reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  }

  happened({ atUs, event }: WorldEvent): void {
    if (atUs >= this.#sampleAtUs) this.#sample(atUs);
    switch (event.kind) {
      case "actionTaken":
        return this.#acted(event.action);
      case "offsetsCommitted":
        for (const one of event.errorCode === 0 ? event.offsets : [])
          this.#laneOf(event.groupId, one, atUs)?.commit(atUs, one.committedOffset);
        return;
      case "groupAssigned":
      case "groupEpochBumped":
      case "memberReconciled": {
        const group = this.#groupOf(event.groupId, atUs);
        if (group.rebalanceCount === null) {
          if (event.kind !== "groupEpochBumped") group.rebalanceCount = 0;
        } else if (event.kind !== "memberReconciled") group.rebalanceCount++;
        return;
      }
      case "commitFailed":
      case "poisonRead":
      case "positionReset":
        return this.#reported(event, atUs);
      default:
    }
  }

  processed(run: ProcessedRun): void {
    this.#laneOf(run.group, run, run.atUs)?.process(run);
  }

  sought(seek: Seek): void {
    const isKnown = this.groups.get(seek.group ?? "")?.isWorkKnown;
    if (isKnown) this.#laneOf(seek.group, seek, seek.atUs)?.seek(seek);
  }

  assigned(change: AssignmentChange): void {
    const { client, topic, partitions, atUs } = change;
    const group = this.#groupOf(change.group, atUs);
    group[this.#processors.has(client) ? "hasOthers" : "hasConsumers"] = true;
    if (change.cause === "started") group.running.add(client);
    else if (change.cause === "stopped") group.running.delete(client);
    const logs = partitions.flatMap((partition) => this.#logOf({ topic, partition }) ?? []);
    group.assign(`c${client}`, logs, atUs);
    for (const [log, lane] of group.lanes) if (!logs.includes(log)) lane.release(change);
  }

  #acted(action: Action): void {
    if (action.kind === "startConsumer") this.#processors.delete(action.client);
    else if (action.kind === "startProcessor") this.#processors.add(action.client);
    else if (action.kind === "stopClient")
      for (const { running } of this.groups.values()) running.delete(action.client);
    else if (action.kind === "resetOffsets")
      for (const lane of this.groups.get(action.group)?.current ?? [])
        if (lane.log.topic === action.topic) lane.resetAskedAtUs = action.atUs;
  }

  #reported(event: ConsumerEvent, atUs: number): void {
    const laneOf = (partition: number): Lane | undefined =>
      this.#laneOf(event.group, { topic: event.topic, partition }, atUs);
    if (event.kind === "commitFailed")
      for (const { partition, offset } of event.offsets)
        laneOf(partition)?.mark({ kind: "commitFailed", atUs, offset });
    else if (event.kind === "poisonRead")
      laneOf(event.partition)?.poisoned(atUs, event.offset, event.handling === "crash");
    else if (event.kind === "positionReset" && event.fromOffset >= 0)
      laneOf(event.partition)?.jump(event.client, atUs, [event.fromOffset, event.toOffset]);
  }

  #groupOf(name: string, atUs: number): GroupHistory {
    if (this.groups.size === 0) this.#sampleAtUs = atUs;
    return cached(this.groups, name, () => new GroupHistory(name));
  }

  #laneOf(group: string | null, place: Place, atUs: number): Lane | undefined {
    const log = group === null ? undefined : this.#logOf(place);
    return log && this.#groupOf(group!, atUs).laneOf(log, atUs);
  }

  /** Events set the times, and not projections, so that every replay has the same samples. */
  #sample(atUs: number): void {
    this.#sampleAtUs = (Math.floor(atUs / SAMPLE_US) + 1) * SAMPLE_US;
    for (const group of this.groups.values()) group.sample(atUs);
  }
}
