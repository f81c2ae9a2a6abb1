/** What nodes send each other. A later release may add fields and notices, which earlier ones skip. */
import type { NodeId } from "../../base/ids.ts";
import type { DiskMark } from "../../broker/index.ts";
import type { Failure } from "../../replicate/call.ts";
import { CLUSTER_VERSION, CLUSTER_VERSION_MIN } from "../../replicate/cluster.ts";
import { NOTICES } from "../../replicate/packet.ts";
import type { Packet } from "../../replicate/packet.ts";
import type { SavedRoster } from "../../replicate/roster.ts";
import { decodeMessage, encodeMessage } from "../../raft/index.ts";
import type { MessageDecodeError } from "../../raft/index.ts";
import { isIdentity } from "./identity.ts";
import type { Identity } from "./identity.ts";

/** The versions that a release supports. Every handshake and response starts with them. */
export interface Release {
  /** Of this protocol. Two nodes use the lower one. */
  readonly version: number;
  /** The lowest one that it can use, which must include the previous release's. */
  readonly oldestVersion: number;
  /** See `CLUSTER_VERSION`. */
  readonly clusterVersion: number;
}

export const RELEASE: Release = { version: 2, oldestVersion: 2, clusterVersion: CLUSTER_VERSION };

/** A node's description of itself, which is also the response to another's. */
export interface Introduction extends Release {
  readonly address: string;
  readonly identity: Identity;
  /** Until its start has succeeded, a node exchanges no packets, and leaves no trace on its peers. */
  readonly isStarting: boolean;
  /** Both are empty while its roster is older than its own addition. */
  readonly members: readonly NodeId[];
  readonly voters: readonly NodeId[];
  /** For a node whose own roster may be outdated. Omitted while `members` is empty. */
  readonly roster?: SavedRoster;
  readonly marks: readonly DiskMark[];
}

/** Raises the mark that the sender has reported for its own disk. */
export interface Synced {
  readonly synced: number;
}

/** The first frame of a connection, in JSON. A joining node sends only its release and address. */
export interface Hello extends Release, Partial<Omit<Introduction, keyof Release>> {
  /** The ID of the node that the sender means to reach. */
  readonly to?: number;
  /** Set if the connection carries one snapshot of this size, instead of packets. */
  readonly snapshotBytes?: number;
}

/** A new node's place in its cluster. */
export type Admission = Pick<Identity, "id" | "founders" | "cluster">;

/** The response to a node that cannot be served. Its message follows "Cannot connect to the member X: ". */
export interface Refusal extends Release {
  readonly failure: Failure;
}

export const refusal = (code: Failure["code"], message: string): Refusal => ({
  ...RELEASE,
  failure: { code, message },
});

/** Why this node cannot work with one of that release, or null. The oldest releases omit their versions. */
export function releaseProblem({
  version = 1,
  oldestVersion = 1,
  clusterVersion = 1,
}: Partial<Release>): string | null {
  const fix =
    "Upgrade all nodes by one release at a time, or stop all nodes before you upgrade them.";
  if (clusterVersion < CLUSTER_VERSION_MIN)
    return `one node supports only cluster version ${clusterVersion}, and the other needs ${CLUSTER_VERSION_MIN}. ${fix}`;
  if (version >= RELEASE.oldestVersion && oldestVersion <= RELEASE.version) return null;
  return `the two nodes have the protocol versions ${version} and ${RELEASE.version}. ${fix}`;
}

/** The failure in a response, if it has one or comes from an incompatible release. */
export function failureIn(response: unknown): Failure | null {
  const { failure = null, ...release } = Object(response) as Partial<Refusal>;
  if (failure === null && release.version === undefined) return null;
  const message = releaseProblem(release);
  return message === null ? failure : { code: "INCOMPATIBLE_RELEASE", message };
}

/** The first byte of a `Synced`, with which no Raft message starts. Its sequence follows as a double. */
const SYNCED = 0x53;
const SYNCED_BYTES = 9;
/** Likewise for a `SnapshotProblem`, whose text follows in UTF-8. */
const SNAPSHOT_PROBLEM = 0x50;

/** A notice is one byte, its position in `NOTICES`. */
export function encodePacket(packet: Packet | Synced): Uint8Array {
  if (typeof packet === "string") return Uint8Array.of(NOTICES.indexOf(packet));
  if ("snapshotProblem" in packet)
    return Buffer.concat([Uint8Array.of(SNAPSHOT_PROBLEM), Buffer.from(packet.snapshotProblem)]);
  if (!("synced" in packet)) return encodeMessage(packet);
  const bytes = Buffer.allocUnsafe(SYNCED_BYTES).fill(SYNCED);
  bytes.writeDoubleBE(packet.synced, 1);
  return bytes;
}

/** Returns null for a ping, which is empty, and for a notice of a later release. */
export function decodePacket(payload: Uint8Array): Packet | Synced | MessageDecodeError | null {
  if (payload.length <= 1) return NOTICES[payload[0] ?? -1] ?? null;
  if (payload[0] === SNAPSHOT_PROBLEM)
    return { snapshotProblem: Buffer.from(payload.subarray(1)).toString() };
  if (payload[0] !== SYNCED || payload.length !== SYNCED_BYTES) return decodeMessage(payload);
  return { synced: new DataView(payload.buffer, payload.byteOffset).getFloat64(1) };
}

export function isIntroduction(value: unknown): value is Introduction {
  const { address, identity, clusterVersion, members, voters } = Object(value) as Introduction;
  const { roster = { nextId: 0, seats: [] }, marks } = Object(value) as Introduction;
  const isComplete =
    [clusterVersion, roster?.nextId].every(Number.isSafeInteger) &&
    [members, voters, marks, roster.seats].every(Array.isArray) &&
    roster.seats.every((seat) => typeof seat?.address === "string");
  return isComplete && marks.every(isMark) && isIdentity(identity) && identity.address === address;
}

function isMark(value: unknown): boolean {
  const { node, generation, sequence, starts = [] } = Object(value) as DiskMark;
  if (!Array.isArray(starts)) return false;
  const numbers = starts.flatMap((start) => [start?.id, start?.afterSequence]);
  return [node, generation, sequence, ...numbers].every(Number.isSafeInteger);
}
