import { assert } from "../base/assert.ts";
import type { Index } from "../base/ids.ts";
import type { WalRecord } from "./record.ts";

/** The entries of one group: the entry at index `first + k` is in record `sequences[k]`. */
interface GroupEntries {
  first: number;
  sequences: number[];
}

/** Maps the valid entries of each group to their records. */
export class WalIndex {
  readonly #groups = new Map<number, GroupEntries>();

  /** The record that contains the valid entry at `index`; null if there is none. */
  sequenceOf(group: number, index: Index): number | null {
    const entries = this.#groups.get(group);
    if (entries === undefined) return null;
    const at = index - entries.first;
    return at >= 0 ? (entries.sequences[at] ?? null) : null;
  }

  /** Null if the group has no entries. */
  firstIndex(group: number): Index | null {
    const entries = this.#groups.get(group);
    if (entries === undefined || entries.sequences.length === 0) return null;
    return entries.first as Index;
  }

  /** Null if the group has no entries. */
  lastIndex(group: number): Index | null {
    const entries = this.#groups.get(group);
    if (entries === undefined || entries.sequences.length === 0) return null;
    return (entries.first + entries.sequences.length - 1) as Index;
  }

  /** Whether an entry at `index` would follow the last one without a gap. */
  accepts(group: number, index: Index): boolean {
    const last = this.lastIndex(group);
    return last === null || index <= last + 1;
  }

  /** Indexes a new record. An entry replaces all entries of its group at its index and above. */
  append(record: WalRecord, sequence: number): void {
    if (record.kind === "entry") this.#appendEntry(record.group, record.index, sequence);
    else if (record.kind === "snapshot" && record.installed) this.#groups.delete(record.group);
  }

  /** Removes the entries up to `upTo`, which are contained in a snapshot. */
  compact(group: number, upTo: Index): void {
    const entries = this.#groups.get(group);
    if (entries === undefined || upTo < entries.first) return;
    const count = Math.min(upTo - entries.first + 1, entries.sequences.length);
    entries.sequences.splice(0, count);
    entries.first += count;
  }

  #appendEntry(group: number, index: Index, sequence: number): void {
    const entries = this.#groups.get(group);
    if (entries === undefined || index < entries.first || entries.sequences.length === 0) {
      this.#groups.set(group, { first: index, sequences: [sequence] });
      return;
    }
    const at = index - entries.first;
    if (at > entries.sequences.length) {
      assert(false, `entry ${index} of group ${group} leaves a hole in the log`);
    }
    if (at < entries.sequences.length) entries.sequences.length = at;
    entries.sequences.push(sequence);
  }
}
