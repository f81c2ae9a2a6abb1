import { decodeBase64 } from "../base/base64.ts";
import { apiOfKey } from "../wire/index.ts";
import type { Action } from "../actions/actions.ts";
import { OWN_CLIENT_ID } from "../clients/requests/exchange.ts";
import type { Run } from "../run/run.ts";
import type { ReportSpan } from "./runReport.ts";

/**
 * The time span of the last test up to `untilUs`. A reset is either the test's setup or its cleanup, so the
 * span is the last interval between resets in which something happened.
 */
export function lastTestSpan({ actions }: Run, untilUs: number): ReportSpan {
  let hasStarted = false;
  let active: ReportSpan | null = null;
  let fromUs = 0;
  let isActive = false;
  for (const action of actions) {
    if (action.atUs > untilUs) break;
    if (action.kind !== "startTest") {
      isActive ||= isActivity(action);
      continue;
    }
    if (!action.isReset) [hasStarted, active] = [true, null];
    // Without a recorded start, the activity before a reset may belong to an earlier test.
    else if (hasStarted && isActive) active = { fromUs, toUs: action.atUs };
    fromUs = action.atUs;
    isActive = false;
  }
  return isActive || active === null ? { fromUs, toUs: untilUs } : active;
}

/** The Base64 characters that hold a frame's size and API key. */
const HEAD_LENGTH = 8;

/** Heartbeats and polls do not count, because a consumer sends them between tests too. */
function isActivity(action: Action): boolean {
  if (action.kind === "connect") return action.clientId !== OWN_CLIENT_ID;
  if (action.kind !== "send") return false;
  const [high = -1, low = -1] = decodeBase64(action.frame.slice(0, HEAD_LENGTH)).subarray(4);
  return apiOfKey(high * 256 + low) === "produce";
}
