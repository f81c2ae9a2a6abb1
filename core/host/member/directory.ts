import { formatList } from "../../base/format.ts";
import { NO_INDEX, nodeId } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { ReplicationError } from "../../member/call.ts";
import { Roster } from "../../member/roster.ts";
import { confStateOf } from "../../raft/index.ts";
import { newDiskId } from "../storage/disk/identity.ts";
import type { FileStorage } from "../storage/fileStorage.ts";
import { openStorage } from "../storage/openStorage.ts";
import { isSameMembership } from "../storage/storedMembership.ts";
import { clusterName, MEMBER_FILE, readIdentity, VERSION, writeIdentity } from "./identity.ts";
import type { Identity } from "./identity.ts";
import type { Settings } from "./options.ts";

/** A new node's place in its cluster. */
export type Admission = Pick<Identity, "id" | "founders">;

export interface OpenDirectory {
  readonly storage: FileStorage;
  readonly identity: Identity;
}

/** Locks a node's directory, and records a new start in it. At the first start, `join` may be called. */
export async function openDirectory(
  settings: Settings,
  join: (contact: string) => Promise<Admission>,
): Promise<OpenDirectory> {
  const { directory, address, snapshotEntries } = settings;
  const stored = readIdentity(directory);
  if (stored !== null) checkOwner(stored, settings);
  const { id, founders } = stored ?? (await admissionOf(settings, join));
  const initialVoters = Roster.of(founders).confState.voters;
  const trailingEntries = Math.floor(snapshotEntries / 10);
  const storage = await openStorage(directory, { id, initialVoters, trailingEntries });
  try {
    if (stored === null) checkUnclaimed(storage, initialVoters, settings);
    // The clock keeps a directory that was restored from a backup from repeating a start.
    const start = Math.max((stored?.start ?? 0) + 1, Date.now());
    const disks = stored?.disks ?? { [id]: newDiskId() };
    const identity: Identity = { version: VERSION, id, address, founders, start, disks };
    writeIdentity(directory, identity);
    return { storage, identity };
  } catch (error) {
    await storage.close();
    throw error;
  }
}

async function admissionOf(
  { address, founders = [], join: contact }: Settings,
  join: (contact: string) => Promise<Admission>,
): Promise<Admission> {
  if (contact !== undefined) return await join(contact);
  if (founders.includes(address)) return { id: nodeId(founders.indexOf(address) + 1), founders };
  throw new TypeError(
    `replicate(): ${address} is not one of the founders, ${formatList(founders)}. To add it to their cluster, pass "join" instead.`,
  );
}

function checkOwner(stored: Identity, { directory, address, founders }: Settings): void {
  if (stored.address !== address) {
    const fix = "Check the options, or use an empty directory for a new node.";
    throw wrong(directory, `belongs to the node ${stored.address}, not ${address}. ${fix}`);
  }
  if (founders !== undefined && founders.join() !== stored.founders.join()) {
    const fix = "Pass the same founders at every start, in the same order.";
    throw wrong(
      directory,
      `belongs to ${clusterName(stored.founders)}, not ${formatList(founders)}. ${fix}`,
    );
  }
}

/** A directory without an identity is new, or was written by another host of `openStorage`. */
function checkUnclaimed(storage: FileStorage, voters: readonly NodeId[], settings: Settings): void {
  const { directory, migration, join } = settings;
  const isUsed = storage.lastIndex() > NO_INDEX || storage.initialState().hardState !== null;
  if (isUsed && (migration === undefined || join !== undefined)) {
    const fix = `If another program wrote it, pass the options "founders" and "migration". Otherwise, use an empty directory.`;
    throw wrong(directory, `has a Raft log, but no file ${MEMBER_FILE}. ${fix}`);
  }
  const { confState } = storage.snapshot().metadata;
  if (!isSameMembership(confState, confStateOf(voters))) {
    const counts = `has the voters ${confState.voters.join(", ")}, but the number of founders is ${voters.length}`;
    throw wrong(directory, `${counts}. Check the directory and the founders.`);
  }
}

const wrong = (directory: string, problem: string): ReplicationError =>
  new ReplicationError("WRONG_DIRECTORY", `The directory ${directory} ${problem}`);
