import { formatList } from "../../base/format.ts";
import { nodeId } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import type { DiskMark } from "../../broker/index.ts";
import { ReplicationError } from "../../replicate/call.ts";
import { checkVersion } from "../../replicate/cluster.ts";
import type { Cluster } from "../../replicate/cluster.ts";
import type { Roster } from "../../replicate/roster.ts";
import type { RaftDirectory } from "../storage/raftDirectory.ts";
import { Confirmation } from "./confirmation.ts";
import type { OpenDirectory } from "./directory.ts";
import {
  clusterName,
  displaced,
  isSuccessor,
  lostDisk,
  relationOf,
  writeIdentity,
} from "./identity.ts";
import type { Identity } from "./identity.ts";
import { RELEASE } from "./protocol.ts";
import type { Introduction, Release } from "./protocol.ts";

/** Decides which nodes this one may exchange packets with, and keeps its identity file. */
export class PeerAdmission {
  identity: Identity;
  isStarting = true;
  /** Null if the directory needs none. */
  readonly confirmation: Confirmation | null;
  readonly #directory: string;
  readonly #files: RaftDirectory;
  readonly #roster: () => Roster;
  /** The addresses of members at which a node of another cluster runs. */
  readonly #foreign = new Set<string>();

  constructor(
    directory: string,
    { files, identity, isFounding }: OpenDirectory,
    roster: () => Roster,
  ) {
    this.identity = identity;
    this.#directory = directory;
    this.#files = files;
    this.#roster = roster;
    const isNeeded = isFounding || files.isCopy;
    this.confirmation = isNeeded ? new Confirmation(files.marks, roster, !isFounding) : null;
  }

  get introduction(): Introduction {
    const { identity, isStarting } = this;
    const seats = this.isSeated ? this.#roster().seats : [];
    const members = seats.map(({ id }) => id);
    const voters = seats.flatMap(({ id, role }) => (role === "voter" ? id : []));
    const own = { ...RELEASE, address: identity.address, identity, isStarting, members, voters };
    const marks = this.#files.marks.reported();
    return { ...own, marks, ...(this.isSeated && { roster: this.#roster().save() }) };
  }

  /** The last record that this node's disk has synced. */
  get synced(): number {
    return this.#files.marks.own.sequence;
  }

  /** False until a new member has applied its own addition. Its roster is older, and may list strangers. */
  get isSeated(): boolean {
    return this.#roster().get(this.identity.id) !== undefined;
  }

  /** No peer has objected to this start. */
  started(): void {
    writeIdentity(this.#directory, this.identity);
    this.isStarting = false;
  }

  /** Records the cluster that the log describes, and returns whether that was news. */
  adopt(cluster: Cluster | null): boolean {
    const own = this.identity.cluster;
    if (cluster === null || (cluster.id === own?.id && cluster.version <= own.version))
      return false;
    if (own !== null && own.id !== cluster.id) {
      const message = `The log in ${this.#directory} belongs to the cluster ${cluster.id}, but its identity file to ${own.id}. Do not mix the files of two directories.`;
      throw new ReplicationError("WRONG_DIRECTORY", message);
    }
    this.#update({ cluster });
    return true;
  }

  /**
   * Returns why the other node is no peer, or null.
   *
   * @throws ReplicationError if this node is the one that must stop.
   */
  meet(introduction: Introduction): string | null {
    const { identity: other, members, voters } = introduction;
    const { id, address } = this.identity;
    const relation = relationOf(this.identity, other);
    if (relation === "replaced") return "its directory is not the one that it had before";
    // A start may yet be refused, so it must not stop a running node.
    const counts = this.isStarting || !introduction.isStarting;
    // A cluster that has removed a founder has no say about a new directory at its address.
    if (relation === "foreign" || (relation === "replacing" && !members.includes(id))) {
      if (counts) this.#yieldIfDisplaced(introduction);
      if (counts) this.#countForeign(other);
      return `it belongs to ${this.otherCluster(other)}`;
    }
    if (relation === "replacing") {
      const finding = `${other.address} has a different directory on record for ${address}, so ${this.#directory} is new or belongs to another cluster.`;
      if (!counts) return "it has a different directory on record for this node";
      throw lostDisk(finding, address, keepsMajority(voters, id));
    }
    checkVersion(other.cluster, RELEASE.clusterVersion);
    this.#foreign.delete(other.address);
    const problem = this.versionProblem(introduction);
    if (problem !== null) return problem;
    if (counts && !this.#compareMarks(introduction)) return "its directory is outdated";
    if (!this.isStarting && !introduction.isStarting) this.#record(other);
    return null;
  }

  /** A peer reports a sync, on the disk that it has introduced with this mark. */
  peerSynced(mark: DiskMark, sequence: number): void {
    this.#files.marks.raise({ ...mark, sequence });
    this.#files.saveMarks();
  }

  /** Returns false if the other node's directory is not the one whose writes this node knows. */
  #compareMarks(other: Introduction): boolean {
    const { marks } = this.#files;
    const { id, address } = this.identity;
    const roster = this.#roster();
    const isRightDisk = marks.merge(other.identity.id, other.marks);
    marks.forget((node) => node !== id && roster.isRemoved(node));
    this.#files.saveMarks();
    if (marks.isLost) {
      const finding = `${other.address} knows of later writes by ${address}, so ${this.#directory} is an outdated copy.`;
      throw lostDisk(finding, address, keepsMajority(other.voters, id));
    }
    this.confirmation?.heard(other);
    return isRightDisk;
  }

  /** Why a node of this release would stop at an entry that it cannot apply, or null. */
  versionProblem({ clusterVersion }: Release): string | null {
    const version = this.identity.cluster?.version ?? 0;
    if (version <= clusterVersion) return null;
    return `the cluster has version ${version}, but the other node supports only ${clusterVersion}. Upgrade that node.`;
  }

  /** Describes the cluster of a foreign node. */
  otherCluster(other: Identity): string {
    const { founders, cluster } = other;
    if (isSuccessor(this.identity, other))
      return `the cluster ${cluster?.id}, which was recovered from this one`;
    if (isSuccessor(other, this.identity))
      return `${clusterName(other)}, from which this one was recovered`;
    if (founders.join() !== this.identity.founders.join()) return clusterName(other);
    return `another cluster with the same founders${cluster === null ? "" : ` (${cluster.id})`}`;
  }

  /** The error for a directory that does not belong to the cluster of `other`, which runs at these addresses. */
  misplaced(addresses: readonly string[], other: Identity): ReplicationError {
    const own = `The directory ${this.#directory} belongs to ${clusterName(this.identity)}`;
    const otherwise = isSuccessor(this.identity, other)
      ? `If the recovery was a mistake, stop ${other.address}.`
      : "Otherwise, check each node's directory, and that all have the same founders in the same order.";
    const fix = `Keep this directory, which may be the only copy of its data. To add this node to that cluster, start it with a new directory and the option "join". ${otherwise}`;
    const message = `${own}, but ${formatList(addresses)} to ${this.otherCluster(other)}. ${fix}`;
    return new ReplicationError("WRONG_DIRECTORY", message);
  }

  knowsDiskOf(id: NodeId): boolean {
    return id in this.identity.disks;
  }

  /** Also takes over the peer's records, so that a node knows the members that have been down since it joined. */
  #record({ id, cluster, disks }: Identity): void {
    const roster = this.#roster();
    const own = this.identity;
    // Without both IDs, a node that is not in the roster may be of an earlier cluster with the same founders.
    if ((cluster === null || own.cluster === null) && roster.get(id) === undefined) return;
    const current = Object.entries({ ...disks, ...own.disks }).filter(
      ([each]) => +each === own.id || !roster.isRemoved(nodeId(+each)),
    );
    if (current.some(([each]) => !(each in own.disks)))
      this.#update({ disks: Object.fromEntries(current) });
  }

  /** This write blocks, because it must be durable before the next packet is handled. */
  #update(changes: Partial<Identity>): void {
    this.identity = { ...this.identity, ...changes };
    if (!this.isStarting) writeIdentity(this.#directory, this.identity);
  }

  /**
   * A founder cannot know of members that were down when it started empty, and they are too many to stop as a
   * minority. The finding is stored, or each restart would acknowledge commands until a member connects again.
   */
  #yieldIfDisplaced({ identity: other, roster }: Introduction): void {
    const { id, address, founders, disks, formerDisks } = this.identity;
    if (id > founders.length || formerDisks !== undefined || roster === undefined) return;
    const seat = roster.seats.find((each) => each.address === address);
    const recorded = seat && other.disks[seat.id];
    if (recorded === undefined || recorded === disks[id]) return;
    const own = this.#roster().seats.map((each) => each.address);
    const shared = roster.seats.filter((each) => own.includes(each.address));
    if (own.includes(other.address) || 2 * shared.length > roster.seats.length) return;
    this.#update({ displacedBy: other.address });
    throw displaced(this.#directory, this.identity);
  }

  /**
   * Neither side can tell which one is misplaced, so the minority stops. After a recovery, no former member may
   * start, because two of them could be a majority.
   */
  #countForeign(other: Identity): void {
    const addresses = this.#roster().seats.map(({ address }) => address);
    if (!this.isSeated || !addresses.includes(other.address)) return;
    this.#foreign.add(other.address);
    if (this.isStarting && isSuccessor(this.identity, other))
      throw this.misplaced([other.address], other);
    const foreign = addresses.filter((address) => this.#foreign.has(address));
    if (2 * foreign.length > addresses.length) throw this.misplaced(foreign, other);
  }
}

export const keepsMajority = (voters: readonly NodeId[], without: NodeId): boolean =>
  voters.length > 2 || !voters.includes(without);
