import { formatList } from "../../base/format.ts";
import { nodeId } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { ReplicationError } from "../../member/call.ts";
import type { Roster } from "../../member/roster.ts";
import { clusterName, lostDisk, relationOf, writeIdentity } from "./identity.ts";
import type { Identity } from "./identity.ts";

/** Decides which nodes this one may exchange messages with, and remembers the directory of each. */
export class Acquaintances {
  identity: Identity;
  readonly #directory: string;
  readonly #roster: () => Roster;
  /** The addresses of members at which a node of another cluster runs. */
  readonly #foreign = new Set<string>();

  constructor(directory: string, identity: Identity, roster: () => Roster) {
    this.identity = identity;
    this.#directory = directory;
    this.#roster = roster;
  }

  /**
   * Returns why `other` is no peer, or null once its directory is on record.
   *
   * @throws ReplicationError if this node is the one that must stop.
   */
  meet(other: Identity): string | null {
    const { address } = this.identity;
    switch (relationOf(this.identity, other)) {
      case "peer":
        this.#foreign.delete(other.address);
        this.#record(other);
        return null;
      case "foreign":
        this.#countForeign(other);
        return `it belongs to ${this.otherCluster(other)}`;
      case "replaced":
        return "its directory is not the one that it had before";
      case "replacing":
        throw lostDisk(
          `${other.address} has a different directory on record for ${address}, so ${this.#directory} is new or belongs to another cluster.`,
          address,
        );
    }
  }

  /** Describes the cluster of a foreign node. */
  otherCluster({ founders }: Identity): string {
    const isNamesake = founders.join() === this.identity.founders.join();
    return isNamesake ? "another cluster with the same founders" : clusterName(founders);
  }

  /** The error for a directory that does not belong to the cluster of these nodes. */
  misplaced(addresses: readonly string[], cluster: string): ReplicationError {
    const own = `The directory ${this.#directory} belongs to ${clusterName(this.identity.founders)}`;
    const message = `${own}, but ${cluster} runs at ${formatList(addresses)}. Check each node's directory, and that all have the same founders in the same order.`;
    return new ReplicationError("WRONG_DIRECTORY", message);
  }

  hasMet(id: NodeId): boolean {
    return id in this.identity.disks;
  }

  #record({ id, disks }: Identity): void {
    const roster = this.#roster();
    if (this.hasMet(id) || roster.isRemoved(id)) return;
    const kept = Object.entries(this.identity.disks).filter(
      ([each]) => +each === this.identity.id || !roster.isRemoved(nodeId(+each)),
    );
    this.identity = { ...this.identity, disks: { ...Object.fromEntries(kept), [id]: disks[id]! } };
    // This write blocks, because it must be durable before any message of that peer is handled.
    writeIdentity(this.#directory, this.identity);
  }

  /** Neither side can tell which one is misplaced, so the minority stops. */
  #countForeign(other: Identity): void {
    const addresses = this.#roster().seats.map(({ address }) => address);
    if (addresses.includes(other.address)) this.#foreign.add(other.address);
    const foreign = addresses.filter((address) => this.#foreign.has(address));
    if (2 * foreign.length > addresses.length)
      throw this.misplaced(foreign, this.otherCluster(other));
  }
}
