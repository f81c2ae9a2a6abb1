import { boolean, text } from "../base/field.ts";
import type { ActionTable } from "./action.ts";
import { node } from "./fields.ts";

/** Actions that change nothing in the cluster. They record what a report cannot learn from a replay. */

const TEXT_LENGTH_MAX = 32_767;
const shortText = (noun: string) => text((value) => value.length <= TEXT_LENGTH_MAX, noun);

/** Starts the time span that a report covers, on a cluster that several tests share. */
export interface StartTestAction {
  readonly kind: "startTest";
  /** True if the cluster is about to be reset, which happens either before or after a test. */
  readonly isReset: boolean;
}

const startTest: ActionTable<StartTestAction> = {
  fields: { isReset: boolean },
  defaults: { isReset: false },
  take: () => {},
  describe: ({ isReset }) => ({ actor: "A test", did: isReset ? "reset the cluster" : "started" }),
};

/** A listener rejected a client before it reached the broker, for example because of a wrong password. */
export interface RejectClientAction {
  readonly kind: "rejectClient";
  readonly node: number;
  /** Empty if the client has not identified itself. */
  readonly clientId: string;
  /** The rejected request, such as "SaslAuthenticate", or "TLS handshake". */
  readonly request: string;
  readonly reason: string;
}

const rejectClient: ActionTable<RejectClientAction> = {
  fields: {
    node,
    clientId: shortText("a client id"),
    request: shortText("the name of a request"),
    reason: shortText("a reason"),
  },
  take: () => {},
  describe: ({ node, clientId, request }) => ({
    actor: `n${node}`,
    did: `rejected ${request} from ${clientId || "a client"}`,
  }),
};

export const reportActions = { startTest, rejectClient };
