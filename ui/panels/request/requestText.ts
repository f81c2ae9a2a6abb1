import type { RequestView } from "@chronik/core/view";

/** The request with the highest id, or null. */
export function newestRequest(requests: readonly RequestView[] | undefined): RequestView | null {
  let newest: RequestView | null = null;
  for (const request of requests ?? []) {
    if (newest === null || request.id > newest.id) newest = request;
  }
  return newest;
}

/** For example "Produce to orders-1 via n2, acks=all". */
export function requestTitle(request: RequestView): string {
  const acks = request.acks === null ? "" : `, acks=${request.acks}`;
  return `${requestName(request)}${acks}`;
}

/** For example "Produce to orders-1 via n2". */
function requestName({ kind, target, to, plainTitle }: RequestView): string {
  return plainTitle ?? `${VERBS[kind]} ${target}${to === "" ? "" : ` via ${to}`}`;
}

/** For example "offset 41" or "NOT_LEADER_OR_FOLLOWER (6): n2 is the partition leader"; null while pending. */
export function responseText(request: RequestView): string | null {
  const { fault, state, isErrorInjected, errorCode } = request;
  if (fault === undefined) return outcomeText(request);
  if (state === "waiting" || state === "unanswered") return fault;
  if (isErrorInjected) return `${fault} (${errorCode})`;
  return `${outcomeText(request)} (${fault})`;
}

function outcomeText(request: RequestView): string | null {
  if (request.state === "waiting") return null;
  const error = request.errorName === null ? "" : `${request.errorName} (${request.errorCode})`;
  const text = request.text === "" ? WORDS[request.state] : request.text;
  if (request.records.length > 0) {
    return `${text}: ${request.records.map(({ key, value }) => `${key}=${value}`).join(", ")}`;
  }
  if (error === "") return text;
  return request.text === "" ? error : `${error}: ${text}`;
}

const VERBS: Readonly<Record<RequestView["kind"], string>> = {
  produce: "Produce to",
  fetch: "Read",
  createTopics: "Create topic",
  alterConfigs: "Configure topic",
  admin: "Admin",
  metadata: "Get metadata",
  initProducerId: "Get a producer ID",
  listOffsets: "List offsets",
  group: "Group",
  transaction: "Transaction",
};

const WORDS = { ok: "done", error: "failed", unanswered: "no response" };
