import { setTimeout as sleep } from "node:timers/promises";
import type { NodeId } from "../../base/ids.ts";
import { messageOf, ReplicationError } from "../../replicate/call.ts";
import type { Failure } from "../../replicate/call.ts";
import { keepsMajority } from "./peerAdmission.ts";
import type { PeerAdmission } from "./peerAdmission.ts";
import type { Connections } from "./connections.ts";
import { lostDisk } from "./identity.ts";
import type { Settings } from "./options.ts";
import { failureIn, refusal, RELEASE } from "./protocol.ts";
import type { Admission, Refusal, Release } from "./protocol.ts";

/** Long enough for a cluster that starts at the same time to elect its first leader. */
const JOIN_ELECTION_TIMEOUTS = 30;
/** The time for which a member tries to get one request committed. */
export const ADMISSION_ELECTION_TIMEOUTS = 5;
/** Asking again cannot help after these. */
const FINAL: readonly Failure["code"][] = ["LOST_DISK", "INCOMPATIBLE_RELEASE", "FAILED"];
const NO_NODE: Failure = { code: "FAILED", message: 'It is not a node. Check the option "join".' };

/** Asks a member to add this node, until it has done so. */
export async function joinThrough(
  contact: string,
  connections: Connections,
  { address, electionTimeoutMs }: Settings,
): Promise<Admission> {
  const endMs = performance.now() + JOIN_ELECTION_TIMEOUTS * electionTimeoutMs;
  const timeoutMs = (ADMISSION_ELECTION_TIMEOUTS + 1) * electionTimeoutMs;
  for (;;) {
    const response = await connections
      .request(contact, { ...RELEASE, address }, timeoutMs)
      .catch((error: unknown) =>
        refusal(
          "TIMEOUT",
          `${messageOf(error)}. Check that it is running, and that its cluster has a majority.`,
        ),
      );
    const { id, founders, cluster } = Object(response) as Admission;
    if (founders !== undefined) return { id, founders, cluster };
    const { code, message } = failureIn(response) ?? NO_NODE;
    if (FINAL.includes(code) || performance.now() > endMs)
      throw new ReplicationError(code, `Cannot join through ${contact}: ${message}`);
    await sleep(electionTimeoutMs / 10);
  }
}

/** Responds to a node that asks to join. `add` resolves with its ID once it is a member. */
export async function admit(
  address: string,
  release: Release,
  admission: PeerAdmission,
  add: () => Promise<NodeId>,
): Promise<Admission | Refusal> {
  const problem = admission.versionProblem(release);
  if (problem !== null) return refusal("INCOMPATIBLE_RELEASE", problem);
  try {
    const id = await add();
    const { identity, voters } = admission.introduction;
    const finding = `${address} is already a member, with another directory.`;
    if (admission.knowsDiskOf(id)) throw lostDisk(finding, address, keepsMajority(voters, id));
    return { id, founders: identity.founders, cluster: identity.cluster };
  } catch (error) {
    const { code, message } = error as Failure;
    return refusal(code, message);
  }
}
