import type { RequestView } from "@chronik/core/view";

/** A request, or a run of its earlier attempts that failed in the same way. */
export interface RequestRow {
  /** The newest request in the row. */
  readonly request: RequestView;
  /** For example "attempt 6" or "attempts 1–5"; "" for a request that was not retried. */
  readonly attempts: string;
  /** Whether the row above is a retry of this one. */
  readonly wasRetried: boolean;
}

/** Newest first, with the failed attempts of each request directly below its latest one. */
export function requestRows(requests: readonly RequestView[]): readonly RequestRow[] {
  const chains: RequestView[][] = [];
  for (const request of requests.toSorted((a, b) => b.id - a.id)) {
    const chain = hasFailed(request)
      ? chains.findLast(([last]) => isRetry(last!, request))
      : undefined;
    if (chain === undefined) chains.push([request]);
    else chain.push(request);
  }
  return chains.flatMap(rowsOf);
}

export const hasFailed = ({ state }: RequestView): boolean =>
  state === "error" || state === "unanswered";

const isRetry = (later: RequestView, earlier: RequestView): boolean =>
  later.operation !== undefined &&
  later.operation === earlier.operation &&
  later.kind === earlier.kind;

function rowsOf([latest, ...earlier]: readonly RequestView[]): readonly RequestRow[] {
  const runs: RequestView[][] = [];
  for (const request of earlier) {
    const run = runs.at(-1);
    if (
      run?.[0]?.to === request.to &&
      run[0].text === request.text &&
      run[0].fault === request.fault
    )
      run.push(request);
    else runs.push([request]);
  }
  const attempts = runs.length === 0 ? "" : attemptsOf([latest!]);
  return [
    { request: latest!, attempts, wasRetried: false },
    ...runs.map((run) => ({ request: run[0]!, attempts: attemptsOf(run), wasRetried: true })),
  ];
}

function attemptsOf(run: readonly RequestView[]): string {
  const [last, first] = [run[0]?.attempt, run.at(-1)?.attempt];
  return run.length === 1 ? `attempt ${last}` : `attempts ${first}–${last}`;
}
