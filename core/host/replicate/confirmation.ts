import type { NodeId } from "../../base/ids.ts";
import type { DiskMarks } from "../../broker/identity/diskMarks.ts";
import { RollCall } from "../../broker/identity/rollCall.ts";
import type { Roster } from "../../replicate/roster.ts";
import type { Introduction } from "./protocol.ts";

const WAY_OUT = "stop them, and call recover() on the most recent directory.";

/** The roll call for a founder's empty directory, or a copied one, whose own list of voters may be outdated. */
export class Confirmation {
  readonly #marks: DiskMarks;
  readonly #rollCall: RollCall;
  readonly #roster: () => Roster;
  readonly #isCopy: boolean;
  readonly #heard = new Map<NodeId, Introduction>();
  readonly #addresses = new Map<NodeId, string>();

  constructor(marks: DiskMarks, roster: () => Roster, isCopy: boolean) {
    this.#marks = marks;
    this.#rollCall = new RollCall(marks);
    this.#roster = roster;
    this.#isCopy = isCopy;
  }

  get isComplete(): boolean {
    return this.#rollCall.awaited(this.#voters).length === 0;
  }

  heard(other: Introduction): void {
    this.#heard.set(other.identity.id, other);
    for (const { id, address } of other.roster?.seats ?? []) this.#addresses.set(id, address);
    this.#rollCall.heard(other.identity.id, other.marks);
  }

  describe(directory: string): string {
    const nameOf = (id: NodeId): string =>
      this.#roster().get(id)?.address ?? this.#addresses.get(id) ?? `the member with the ID ${id}`;
    const wait = this.#rollCall.describe(this.#voters, nameOf, this.#isCopy, WAY_OUT);
    return `The directory ${directory} ${wait}`;
  }

  /** The other voters in any roster, without those that one has removed. */
  get #voters(): NodeId[] {
    const heard = [...this.#heard.values()];
    const own = this.#roster();
    const isRemoved = (id: NodeId): boolean =>
      own.isRemoved(id) ||
      heard.some(
        ({ members, roster }) =>
          id < (roster?.nextId ?? Math.max(...members)) && !members.includes(id),
      );
    const all = new Set([...own.confState.voters, ...heard.flatMap(({ voters }) => voters)]);
    return [...all].filter((id) => id !== this.#marks.own.node && !isRemoved(id));
  }
}
