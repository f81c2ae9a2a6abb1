import type { Index } from "../../base/ids.ts";
import { applyCommand } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";
import type { MetadataCommand } from "../../metadata/command.ts";
import type { Entry } from "../../raft/message.ts";
import type { WorldEvent } from "../../sim/index.ts";
import { cached, Memo } from "../memo.ts";
import type { EntryEffectView, EntryGroupView, RecentEntriesView } from "../model/log.ts";
import {
  commandCaption,
  pluralText,
  raftCaption,
  staleCaption,
} from "../narration/entryCaption.ts";
import type { EntryCaption } from "../narration/entryCaption.ts";
import type { Step } from "../narration/status/step.ts";
import { NO_METADATA } from "./appliedMetadata.ts";
import type { Commands } from "./commands.ts";
import { partitionName } from "./eventContext.ts";
import type { EventContext } from "./eventContext.ts";
import type { NodeLog } from "./logView.ts";

/** Enough for a failover of a few hundred partitions. */
const ENTRIES_MAX = 500;
const PARTS = ["leader", "isr", "replicas"] as const;

/** The followed log's entries since the last action, and their effects on the partitions. */
export class RecentEntries {
  #afterIndex = 0;
  #isSetup = true;
  /** An event has only the command, so the commands are applied again to find what each one changed. */
  #metadata: ClusterMetadata = NO_METADATA.metadata;
  /** By index. These outlast the compaction of the log. */
  readonly #applied = new Map<number, EntryCaption>();
  /** The first offset of each applied entry of a partition's group, by index. */
  readonly #offsets = new Map<number, number>();
  readonly #effects = new Map<string, EntryEffectView>();
  #revision = 0;
  readonly #view = new Memo<RecentEntriesView>();

  /** `context` must not have observed the event yet. */
  observe({ id, atUs, event }: WorldEvent, step: Step, context: EventContext): void {
    if (event.kind === "actionTaken" && id === step.startId) {
      this.#afterIndex = context.committedIndex;
      this.#isSetup = step.isSetup;
      for (const known of [this.#applied, this.#offsets, this.#effects]) known.clear();
    } else if (event.kind === "groupOpened" && (event.group ?? 0) > context.group) {
      // A recreated topic has a new log.
      this.#afterIndex = 0;
      this.#offsets.clear();
    } else if (event.kind === "recordsAppended" && event.entry !== undefined) {
      if (partitionName(event.topic, event.partition) !== context.followed) return;
      this.#offsets.set(event.entry.index, event.baseOffset);
      this.#offsets.delete(event.entry.index - ENTRIES_MAX);
    } else if (event.kind === "commandApplied" && event.index > context.appliedIndex) {
      if (context.followed !== null) return;
      const caption = commandCaption(event.command, this.#metadata);
      this.#applied.set(event.index, event.noOpReason === null ? caption : staleCaption(caption));
      this.#applied.delete(event.index - ENTRIES_MAX);
      if (event.noOpReason === null) this.#apply(event.command, event.index, atUs);
    } else return;
    this.#revision++;
  }

  #apply(command: MetadataCommand, index: number, atUs: number): void {
    const before = this.#metadata.partitions;
    const { state, changedPartitions } = applyCommand(this.#metadata, command);
    this.#metadata = state;
    if (command.kind === "deleteTopic") {
      for (const [key, { partition }] of this.#effects)
        if (!state.partitions.has(partition)) this.#effects.delete(key);
    }
    if (this.#isSetup || index <= this.#afterIndex) return;
    for (const partition of changedPartitions) {
      for (const part of changedParts(before.get(partition), state.partitions.get(partition)!))
        this.#effects.set(`${part} ${partition}`, { index, atUs, partition, part });
    }
  }

  /** Takes the entries that are not applied yet from the leader's log, or else from the most up-to-date one. */
  view(
    logs: readonly NodeLog[],
    leader: NodeLog | null,
    commands: Commands,
    { committedIndex }: EventContext,
  ): RecentEntriesView {
    const log = leader ?? logs.toSorted(byRecency).at(-1);
    const raft = log?.broker?.raft ?? null;
    const last = Math.max(committedIndex, log?.lastIndex ?? 0);
    const from = [this.#revision, committedIndex, last, lastTerm(log), raft?.firstIndex];
    return this.#view.of(from, () => {
      const groups = new Map<string, { caption: EntryCaption; indexes: number[] }>();
      for (let index = Math.max(this.#afterIndex, last - ENTRIES_MAX) + 1; index <= last; index++) {
        const caption = this.#applied.get(index) ?? this.#captionOf(entryAt(log, index), commands);
        if (caption === null) continue;
        const key = `${index <= committedIndex} ${caption.word} ${caption.plural}`;
        cached(groups, key, () => ({ caption, indexes: [] })).indexes.push(index);
      }
      return {
        afterIndex: this.#afterIndex,
        isSetup: this.#isSetup,
        groups: [...groups.values()].map(({ caption, indexes }): EntryGroupView => {
          const { word, weight, plural, text } = caption;
          return {
            indexes,
            word,
            weight,
            text: indexes.length === 1 ? text : [pluralText(indexes.length, plural)],
            isCommitted: indexes[0]! <= committedIndex,
          };
        }),
        effects: [...this.#effects.values()].sort((a, b) => a.index - b.index),
      };
    });
  }

  #captionOf(entry: Entry | undefined, commands: Commands): EntryCaption | null {
    if (entry === undefined) return null;
    const command = entry.type === "EntryNormal" ? commands.of(entry) : null;
    return command === null || command.kind === "records"
      ? raftCaption(entry, command, this.#offsets.get(entry.index))
      : commandCaption(command, this.#metadata);
  }
}

/** A new partition's leader and ISR are part of its assignment. */
function changedParts(
  before: PartitionMetadata | undefined,
  after: PartitionMetadata,
): readonly EntryEffectView["part"][] {
  if (before === undefined) return ["replicas"];
  const members = (nodes: number | readonly number[]): string =>
    [nodes]
      .flat()
      .sort((a, b) => a - b)
      .join();
  return PARTS.filter(
    (part) => members(before[part]) !== members(after[part]) && (part !== "isr" || !after.group),
  );
}

const lastTerm = (log: NodeLog | undefined): number => log?.entries.at(-1)?.term ?? 0;

const byRecency = (a: NodeLog, b: NodeLog): number =>
  lastTerm(a) - lastTerm(b) || a.lastIndex - b.lastIndex;

function entryAt(log: NodeLog | undefined, index: number): Entry | undefined {
  const raft = log?.broker?.raft;
  if (raft == null || index < raft.firstIndex || index > raft.lastIndex) return undefined;
  const entries = raft.entries(index as Index, (index + 1) as Index);
  return typeof entries === "string" ? undefined : entries[0];
}
