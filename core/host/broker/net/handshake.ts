import { version } from "../../packageFiles.ts";
import type { ClusterIdentity } from "../../storage/disk/identity.ts";
import { readJsonPeerFrame } from "../../net/peerFrame.ts";
import { readRegistrations } from "./registrations.ts";
import type { Registration } from "./registrations.ts";
import { PEER_FORMAT } from "../../../broker/index.ts";
import { METADATA_VERSION } from "../../../metadata/index.ts";

/** The release that each side of a connection announces. */
export interface Release {
  readonly release: string;
  /** The highest metadata version that the broker can apply, by which a later release rejects it. */
  readonly metadataVersion?: number;
}

/**
 * The first message from a broker or admin client. Every release must be able to parse every other release's
 * handshake.
 */
export interface Handshake extends Release {
  /** The inter-broker message format: `PEER_FORMAT`. */
  readonly format: string;
  /** An admin client sends commands as text, and gets one response for each. */
  readonly role: "broker" | "admin";
  /** The cluster's name. With `voters` it identifies the cluster until both brokers know its id. */
  readonly cluster: string;
  readonly voters?: readonly number[];
  readonly clusterId?: string;
  /** The broker id, starting at 1; 0 for an admin client. */
  readonly from: number;
  /** The broker that the sender means to reach. Omitted by an admin client. */
  readonly to?: number;
  /** This broker's current address, since the other brokers' lists may be outdated. */
  readonly address?: string;
  /** The SCRAM-SHA-256 client-first message, if the sender has a password. A `Proof` follows the response. */
  readonly scram?: string;
}

export interface Proof {
  readonly scram: string;
}

/** An admin client sends this instead of a command to get an `ObservedBroker`. */
export const OBSERVE = "observe";

/** The response to a handshake. Only an admitted broker learns the release. */
export interface HandshakeResponse extends Partial<Release> {
  /** Why the connection was rejected and how to fix that; null if it was accepted. */
  readonly refusal: string | null;
  /** The SCRAM-SHA-256 server message, in response to a handshake or a proof. */
  readonly scram?: string;
  /**
   * Sent to any authenticated broker, even a rejected one, so that a new broker learns which cluster it is
   * joining. Also sent to an admin client, the role of a broker that does not know its address yet.
   */
  readonly cluster?: ClusterDescription;
  /** The responder's broker id. Sent to a broker with `cluster`. */
  readonly id?: number;
}

export interface ClusterDescription extends ClusterIdentity {
  /** Indexed by broker id minus one; "" if unknown. */
  readonly addresses: readonly string[];
  readonly registrations: readonly Registration[];
}

/** The broker that receives a handshake. */
export interface HandshakeReceiver {
  readonly cluster: ClusterDescription;
  readonly id: number;
  /** The cluster's metadata version, as far as this broker knows it. */
  readonly metadataVersion: number;
  /** A broker of this cluster has sent a handshake. `rejection` is null unless its release is incompatible. */
  introduced(handshake: Handshake, rejection: string | null): void;
  /** A broker of this cluster has reached this one in place of the broker `to`. */
  misdirected(from: number, to: number): void;
}

/** Limits how much state a handshake can make a broker keep. */
const BROKER_ID_MAX = 1_000;
const RELEASE_LENGTH_MAX = 100;
/** The previous release. All earlier ones announce a lower metadata version, or none. */
const OLDEST_PEER = { release: "0.9.0", metadataVersion: 3 };

export const CHECK_ADDRESS = "Check --id, the list of brokers and their DNS records.";

export const OWN_RELEASE: Release = { release: version(), metadataVersion: METADATA_VERSION };

export const ADMIN_HANDSHAKE: Handshake = handshakeOf("admin", "", 0);

export function handshakeOf(
  role: Handshake["role"],
  cluster: string,
  from: number,
  address?: string,
): Handshake {
  const own = { ...OWN_RELEASE, format: PEER_FORMAT, role, cluster, from };
  return address === undefined ? own : { ...own, address };
}

/** Returns null if the frame is not a handshake. */
export function readHandshake(frame: Uint8Array): Handshake | null {
  const handshake = Object(readJsonPeerFrame(frame)) as Partial<Handshake>;
  const { format, role, cluster, from, address = "", scram = "" } = handshake;
  const { clusterId = "", voters = [], to = 0 } = handshake;
  const texts = [format, cluster, clusterId, address, scram];
  const isHandshake =
    isRelease(handshake) &&
    isListOf(voters, Number.isSafeInteger) &&
    texts.every((text) => typeof text === "string") &&
    [from, to].every(Number.isSafeInteger) &&
    (role === "broker" || role === "admin");
  return isHandshake ? (handshake as Handshake) : null;
}

function isRelease(value: Partial<Release>): value is Release {
  const { release, metadataVersion = 1 } = value;
  const isName = typeof release === "string" && release.length <= RELEASE_LENGTH_MAX;
  return isName && Number.isSafeInteger(metadataVersion);
}

/** The release of a broker that has accepted this one. Only 0.6.0 does so without naming itself. */
export const releaseIn = (response: Partial<Release>): Release =>
  isRelease(response) ? response : { release: "0.6.0" };

/** Returns why the broker `peer` is too old to work with this one, or null. */
export function ageProblem(peer: number, { release, metadataVersion = 1 }: Release): string | null {
  if (metadataVersion >= OLDEST_PEER.metadataVersion) return null;
  const own = OWN_RELEASE.release;
  return `n${peer} runs release ${release}, which is too old for a cluster with ${own}. Upgrade all brokers to ${OLDEST_PEER.release} first, or stop all brokers and start them with ${own}.`;
}

/** Returns why the sender's release cannot work with the receiver, or null if it can. */
export function incompatibilityOf(
  handshake: Handshake,
  { id, metadataVersion }: HandshakeReceiver,
): string | null {
  const { release, format, from, metadataVersion: supported = 1 } = handshake;
  const tooOld = ageProblem(from, handshake);
  if (tooOld !== null) return tooOld;
  if (supported < metadataVersion)
    return `n${from} runs release ${release}, which is too old for this cluster's metadata version ${metadataVersion}. Upgrade n${from} to release ${OWN_RELEASE.release}.`;
  if (format === PEER_FORMAT) return null;
  const releases = `n${from} runs release ${release} and n${id} runs ${OWN_RELEASE.release}`;
  return `${releases}, which are incompatible. Run the same release on all brokers.`;
}

/** The problem of the broker `id`, which `from` has reached in place of `to`. */
export const misdirection = (from: number, to: number, id: number): string =>
  `n${from} reached n${id} at its address for n${to}. ${CHECK_ADDRESS}`;

/** Returns why the sender is not a broker of the receiver's cluster, or null if it is. */
export function identityProblem(
  handshake: Handshake,
  { cluster, id }: HandshakeReceiver,
): string | null {
  const { from } = handshake;
  if (from < 1 || from > BROKER_ID_MAX) return `${from} is not a valid broker id. Check --id.`;
  if (from === id) return `Two brokers have the id ${id}. Check --id and the list of brokers.`;
  const { cluster: name, clusterId = "", voters = cluster.voters } = handshake;
  if (clusterId !== "" && cluster.clusterId !== "") {
    if (clusterId === cluster.clusterId) return null;
    return `n${from} belongs to the cluster with id ${clusterId}, n${id} to ${cluster.clusterId}. Check --data on both.`;
  }
  if (name === cluster.name && voters.join() === cluster.voters.join()) return null;
  const [theirs, ours] = [voters, cluster.voters].map((ids) => `brokers ${ids.join(", ")}`);
  return `n${from} belongs to the cluster ${name} (${theirs}), n${id} to ${cluster.name} (${ours}). Start a new cluster with the same --cluster-id and list on all brokers.`;
}

/** Null unless the value is a well-formed description. */
export function readDescription(value: unknown): ClusterDescription | null {
  const description = Object(value) as ClusterDescription;
  const { name, isNamed, clusterId, voters, addresses, registrations } = description;
  const isText = (text: unknown): boolean => typeof text === "string";
  const isId = (id: unknown): boolean => Number.isSafeInteger(id) && (id as number) > 0;
  const isValid =
    isText(name) &&
    isText(clusterId) &&
    typeof isNamed === "boolean" &&
    isListOf(voters, isId) &&
    isListOf(addresses, isText);
  if (!isValid) return null;
  return { ...description, registrations: readRegistrations(registrations, addresses.length) };
}

function isListOf(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length <= BROKER_ID_MAX && value.every(isItem);
}
