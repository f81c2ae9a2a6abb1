/** Recognizes failures that a correct service would also have, so that they are not reported as bugs. */
import { ErrorCode } from "../../../wire/index.ts";
import type { FaultOptions } from "../faults/methods.ts";
import type { TestRun } from "./testRun.ts";

/** A rebalance that takes this long is waiting for a member that is gone. */
const SLOW_JOIN_MS = 2_000;
/** Every test is expected to tolerate a pause of this length. */
const TOLERATED_MS = 1_000;
/** Clients double their backoff, and add jitter. */
const BACKOFF_GROWTH = 2.5;
/** The properties in which clients store Kafka's error code, and those that lead to other errors. */
const CODE_PROPERTIES = ["code", "apiCode", "errorCode"];
const CAUSE_PROPERTIES = ["cause", "errors", "originalError"];

/** Whether the test failed with the very error that was injected until the client ran out of retries. */
export function surfacedTheError({ faults, failure }: TestRun): boolean {
  const error = faults.find(isRepeated)?.error;
  if (error === undefined || failure?.isThrown !== true) return false;
  const code = typeof error === "number" ? error : ErrorCode[error];
  const errors = new Set([failure.error]);
  for (const one of errors) {
    if (typeof one !== "object" || one === null) continue;
    const properties = one as Record<string, unknown>;
    if (CODE_PROPERTIES.some((name) => properties[name] === code)) return true;
    for (const cause of CAUSE_PROPERTIES.flatMap((name) => properties[name])) errors.add(cause);
  }
  return false;
}

/** Whether the run ended before a consumer got through a rebalance that waited for a session to expire. */
export function endedInRebalance({ requests, joinWaitsMs }: TestRun): boolean {
  const at = requests.findLastIndex(({ id }) => (joinWaitsMs.get(id) ?? 0) >= SLOW_JOIN_MS);
  if (at < 0) return false;
  const later = requests.slice(at).filter(({ clientId }) => clientId === requests[at]!.clientId);
  const synced = later.findIndex(({ api }) => api === "SyncGroup");
  return synced < 0 || !later.slice(synced).some(({ api }) => api === "Fetch");
}

/**
 * A harmless fault that holds up the client for as long as the run's repeated errors did; null if they were
 * brief. If the test fails under this fault too, the cause is its own timeout.
 */
export function equalDelay({ faults, requests, sinceFirstHitMs }: TestRun): FaultOptions | null {
  const at = faults.findIndex(isRepeated);
  const hits = requests.filter(({ fault }) => fault === at + 1);
  const [first, ...others] = hits;
  const last = others.at(-1);
  if (first === undefined || last === undefined) return null;
  const gapsUs = others.map(({ atUs }, before) => atUs - hits[before]!.atUs);
  const retry = requests.find(
    ({ id, api, clientId, topics }) =>
      id > last.id &&
      api === last.api &&
      clientId === last.clientId &&
      topics.some((topic) => last.topics.includes(topic)),
  );
  const endUs = retry?.atUs ?? last.atUs + BACKOFF_GROWTH * Math.max(...gapsUs);
  const delayMs = Math.ceil(Math.min((endUs - first.atUs) / 1_000, sinceFirstHitMs));
  if (delayMs <= TOLERATED_MS) return null;
  const { error: _error, times: _times, durationMs: _durationMs, ...match } = faults[at]!;
  return { ...match, effect: "delay", delayMs };
}

function isRepeated({ times = 1 }: FaultOptions): boolean {
  return times > 1;
}
