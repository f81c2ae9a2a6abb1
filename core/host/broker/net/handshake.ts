import { version } from "../../packageFiles.ts";
import type { ClusterIdentity } from "../../storage/disk/identity.ts";
import { readJsonPeerFrame } from "./peerFrame.ts";
import { PEER_FORMAT } from "../../../broker/index.ts";
import { METADATA_VERSION } from "../../../metadata/index.ts";

/** The release that each side of a connection announces. */
export interface Release {
  readonly release: string;
  /** The highest metadata version that the broker can apply. Default: 1. */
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
  /** The broker that the sender means to reach. A broker of 0.7.0 neither sends nor checks it. */
  readonly to?: number;
  /** Requests acknowledgments; see `signsOfLife.ts`. */
  readonly acknowledge?: boolean;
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
   * joining. Since 0.7.0 also sent to an admin client, the role of a broker that does not know its address yet.
   */
  readonly cluster?: ClusterDescription;
  /** The responder's broker id. Sent with `cluster`, if the handshake has named its receiver. */
  readonly id?: number;
  /** Grants the request `Handshake.acknowledge`. */
  readonly acknowledges?: boolean;
}

export interface ClusterDescription extends ClusterIdentity {
  /** Indexed by broker id minus one; "" if unknown. */
  readonly addresses: readonly string[];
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

/** The release of a broker that has accepted this one's format. Only 0.6.0 does so without naming itself. */
export function releaseIn(response: Partial<Release>): Release {
  return isRelease(response) ? response : { release: "0.6.0" };
}

/** Returns why a peer cannot take part in a cluster of this metadata version, or null if it can. */
export function tooOld(peer: number, of: Release, clusterVersion: number): string | null {
  if ((of.metadataVersion ?? 1) >= clusterVersion) return null;
  return `n${peer} runs release ${of.release}, which is too old for this cluster's metadata version ${clusterVersion}. Upgrade n${peer} to release ${OWN_RELEASE.release}.`;
}

/** Returns why the sender's release cannot work with the receiver, or null if it can. */
export function incompatibilityOf(
  handshake: Handshake,
  { id, metadataVersion }: HandshakeReceiver,
): string | null {
  const { release, format, from } = handshake;
  if (format === PEER_FORMAT) return tooOld(from, handshake, metadataVersion);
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
  const { name, isNamed, clusterId, voters, addresses } = Object(value) as Record<string, unknown>;
  const isText = (text: unknown): boolean => typeof text === "string";
  const isId = (id: unknown): boolean => Number.isSafeInteger(id) && (id as number) > 0;
  const isValid =
    isText(name) &&
    isText(clusterId) &&
    typeof isNamed === "boolean" &&
    isListOf(voters, isId) &&
    isListOf(addresses, isText);
  return isValid ? (value as ClusterDescription) : null;
}

function isListOf(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length <= BROKER_ID_MAX && value.every(isItem);
}
