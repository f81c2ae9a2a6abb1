import type { Index, Term } from "../../base/ids.ts";
import type { BrokerEvent } from "../event.ts";
import type { Outbox } from "../outbox.ts";
import type { PartitionGroup } from "./partitionGroup.ts";

type PartitionEntryEvent = Extract<BrokerEvent, { kind: "partitionEntryReached" }>;
type Stage = PartitionEntryEvent["stage"];

/** Reports the progress of entries in partitions' Raft groups. It only reads their state. */
export class EntryObserver {
  readonly #out: Outbox;
  readonly #reported = new WeakMap<PartitionGroup, Partial<Record<Stage, PartitionEntryEvent>>>();

  constructor(out: Outbox) {
    this.#out = out;
  }

  proposed(group: PartitionGroup): void {
    this.#report(group, "proposed", group.raft.lastIndex, group.raft.term);
  }

  /** Called before the group's Ready loop runs, so that these events precede those of applying an entry. */
  willRun(group: PartitionGroup, durableSequence: number): void {
    const { openReady } = group;
    const last = openReady?.ready.entries.at(-1);
    if (openReady !== null && last !== undefined && openReady.sequence <= durableSequence) {
      this.#report(group, "durable", last.index, last.term);
    }
  }

  ran(group: PartitionGroup): void {
    const { openReady } = group;
    const last = openReady?.stage === "sendAfter" ? openReady.ready.entries.at(-1) : undefined;
    if (last !== undefined) this.#report(group, "written", last.index, last.term);
  }

  #report(group: PartitionGroup, stage: Stage, index: Index, term: Term): void {
    const reported = this.#reported.get(group) ?? {};
    if (reported[stage]?.index === index && reported[stage].term === term) return;
    const { topic, partition } = group.metadata;
    const event = { kind: "partitionEntryReached", topic, partition, stage, index, term } as const;
    reported[stage] = event;
    this.#reported.set(group, reported);
    this.#out.event(event);
  }
}
