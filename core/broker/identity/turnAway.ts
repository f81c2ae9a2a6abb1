import { NO_NODE } from "../../base/ids.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import type { BrokerInput } from "../io.ts";
import type { Outbox } from "../outbox.ts";

/** Responds to a client or an admin command on behalf of a broker that is out of service. */
export function turnAway(input: BrokerInput, out: Outbox, problem: string, reason: string): void {
  if (input.kind === "clientFrame") out.refuse(input.connection, problem);
  else if (input.kind === "adminRequest") {
    const { connection, correlationId } = input;
    const error = { errorCode: ErrorCode.NOT_CONTROLLER, errorMessage: reason };
    const response = { api: "admin", ...error, controllerId: NO_NODE, result: null } as const;
    out.respond({ kind: "admin", connection, correlationId }, response);
  }
}
