import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { formatList } from "../../base/format.ts";
import type { NodeId } from "../../base/ids.ts";
import { ReplicationError } from "../../member/call.ts";
import { parseJson } from "../../metadata/jsonFields.ts";
import { selectBrokerFiles } from "../storage/disk/brokerFiles.ts";
import { replaceFileSync } from "../storage/disk/directorySync.ts";
import { readOptionalText } from "../terminal/readWholeFile.ts";

export const MEMBER_FILE = "member.json";
/** The format version of this file, of the log's entries and snapshots, and of the messages between nodes. */
export const VERSION = 1;

/** Ties a directory to its node and cluster. Two nodes exchange it whenever they connect. */
export interface Identity {
  readonly version: number;
  readonly id: NodeId;
  readonly address: string;
  readonly founders: readonly string[];
  /** See `Origin.start`. */
  readonly start: number;
  /** The random ID of this directory, and of each peer's when this node first met it, by node ID. */
  readonly disks: Readonly<Record<number, string>>;
}

/**
 * How a peer relates to this node. "replaced": its directory is not the one that this node met. "replacing": the
 * same holds for this node's directory.
 */
export type Relation = "peer" | "foreign" | "replaced" | "replacing";

export function relationOf(own: Identity, other: Identity): Relation {
  const differs = (id: NodeId): boolean =>
    id in own.disks && id in other.disks && own.disks[id] !== other.disks[id];
  if (own.founders.join() !== other.founders.join()) return "foreign";
  // A cluster that was created again has the same founders, but no disk in common with the earlier one.
  if (differs(own.id)) return differs(other.id) ? "foreign" : "replacing";
  return differs(other.id) ? "replaced" : "peer";
}

export function isIdentity(value: unknown): value is Identity {
  const { id, address, founders, start, disks } = Object(value) as Identity;
  const texts: unknown[] = [address, founders, Object(disks)[id]];
  const hasTexts = Array.isArray(founders) && texts.flat().every((it) => typeof it === "string");
  return hasTexts && Number.isSafeInteger(id) && id > 0 && Number.isSafeInteger(start);
}

/** Returns null if the directory has no identity file. */
export function readIdentity(directory: string): Identity | null {
  const path = join(directory, MEMBER_FILE);
  const text = readOptionalText(path);
  if (text === null) return null;
  const parsed = parseJson(text.replace(/^\uFEFF/, ""));
  const identity: unknown = parsed.ok ? parsed.value : null;
  const { version } = Object(identity) as Identity;
  if (version > VERSION) {
    const message = `${path} has version ${version}, but this release reads only version ${VERSION}. Upgrade it.`;
    throw new ReplicationError("WRONG_DIRECTORY", message);
  }
  if (version !== VERSION || !isIdentity(identity))
    throw lostDisk(`${path} is corrupt.`, "this node's address");
  if (!hasLog(directory)) throw lostDisk(`The log in ${directory} is missing.`, identity.address);
  return identity;
}

export function writeIdentity(directory: string, identity: Identity): void {
  const text = `${JSON.stringify(identity, null, 2)}\n`;
  replaceFileSync(join(directory, MEMBER_FILE), Buffer.from(text));
}

const hasLog = (directory: string): boolean =>
  existsSync(directory) &&
  selectBrokerFiles(readdirSync(directory, { withFileTypes: true })).length > 0;

export const clusterName = (founders: readonly string[]): string =>
  `the cluster with the founders ${formatList(founders)}`;

/** A node that has forgotten its votes and acknowledgments could make the cluster lose committed commands. */
export function lostDisk(finding: string, address: string): ReplicationError {
  const fix = `If its disk is lost, call removeMember with ${address} on another node, and then start it with an empty directory and the option "join".`;
  return new ReplicationError("LOST_DISK", `${finding} ${fix}`);
}
