import { setTimeout as sleep } from "node:timers/promises";
import { messageOf, ReplicationError } from "../../member/call.ts";
import type { Failure } from "../../member/call.ts";
import type { Connections } from "./connections.ts";
import type { Admission } from "./directory.ts";
import { VERSION } from "./identity.ts";
import type { Settings } from "./options.ts";

/** A member's response to a node without an identity, or to one that it cannot work with. */
export type JoinResponse = Admission | { readonly failure: Failure };

/** Long enough for a cluster that starts at the same time to elect its first leader. */
const JOIN_ELECTION_TIMEOUTS = 30;
/** The time for which a member tries to get one request committed. */
export const ADMISSION_ELECTION_TIMEOUTS = 5;
/** Asking again cannot help after these. */
const FINAL: readonly Failure["code"][] = ["LOST_DISK", "FAILED"];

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
      .request(contact, { version: VERSION, address }, timeoutMs)
      .then(
        (value) => Object(value) as JoinResponse,
        (error: unknown): JoinResponse => ({
          failure: { code: "TIMEOUT", message: `${messageOf(error)}.` },
        }),
      );
    if ("founders" in response) return response;
    const { code, message } = response.failure ?? { code: "FAILED", message: "It is not a node." };
    if (FINAL.includes(code) || performance.now() > endMs)
      throw new ReplicationError(code, `Cannot join through ${contact}: ${message}`);
    await sleep(electionTimeoutMs / 10);
  }
}
