import { majorityOf } from "../../metadata/majority.ts";

type Nodes = readonly number[];

/** The voters of a configuration. A joint one has two sets, and needs a majority of each. */
export class Voters {
  readonly all: Nodes;
  readonly isJoint: boolean;
  readonly #sets: readonly Nodes[];

  constructor(incoming: Nodes, outgoing: Nodes = []) {
    this.all = [...new Set([...outgoing, ...incoming])].sort((a, b) => a - b);
    this.isJoint = outgoing.length > 0;
    this.#sets = this.isJoint ? [outgoing, incoming] : [incoming];
  }

  /** The other members of the sets in which these nodes are no majority. */
  lacking(nodes: Nodes): Nodes {
    const short = this.#sets.filter((set) => overlap(set, nodes) < majorityOf(set.length)).flat();
    return this.all.filter((one) => short.includes(one) && !nodes.includes(one));
  }

  isMajority(nodes: Nodes): boolean {
    return this.lacking(nodes).length === 0;
  }

  /** For example "a majority (3 of 5)", or "2 of 5 voters, and a majority is 3". */
  shareOf(nodes: Nodes): string {
    const [first, second] = this.#sets.map((set) => `${overlap(set, nodes)} of ${set.length}`);
    if (this.isMajority(nodes))
      return this.isJoint
        ? `a majority of the old voters (${first}) and of the new (${second})`
        : `a majority (${first})`;
    return this.isJoint
      ? `${first} old voters and ${second} new ones, but a joint configuration needs both majorities`
      : `${first} voters, and a majority is ${majorityOf(this.all.length)}`;
  }
}

const overlap = (set: Nodes, nodes: Nodes): number =>
  set.filter((one) => nodes.includes(one)).length;
