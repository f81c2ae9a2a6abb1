import type { ClientView } from "@chronik/core/view";

/** The fix for each error that the page's own settings can cause. */
const FIXES: Readonly<Record<string, string>> = {
  OFFSET_OUT_OF_RANGE:
    "It has no valid offset. Change auto.offset.reset, or reset the group’s offsets.",
  INVALID_SESSION_TIMEOUT:
    "The brokers’ limits, by default 6 s to 30 min, exclude its session.timeout.ms.",
  FENCED_INSTANCE_ID: "Another consumer has taken its group.instance.id.",
  UNRELEASED_INSTANCE_ID:
    "The earlier member with its group.instance.id is still in the group. Restart it after that session has expired.",
};

/** Follows the client's name: "stable", or "failed with FENCED_INSTANCE_ID. Another consumer…". */
export function clientStateText({ state, errorName }: ClientView): string {
  if (state === "left") return "missed its poll deadline";
  if (errorName === undefined || state !== "failed") return state;
  return `failed with ${errorName}. ${FIXES[errorName] ?? "Restart it to try again."}`;
}
