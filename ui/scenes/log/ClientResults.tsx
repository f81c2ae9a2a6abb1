import type { WorldView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { useDetails } from "../../shared/hooks/useDetails.ts";
import { toneClass } from "../marks/paint.ts";
import type { Tone } from "../marks/paint.ts";
import { readWords } from "./readWords.ts";

interface Result {
  readonly command: string;
  readonly outcome: string;
  readonly tone: Tone;
}

type Timed = Result & { readonly atUs: number };

const RESULTS_MAX = 2;
const APPLIED_MAX = 6;

/** The client's latest records and reads in the followed group, oldest first. */
export function ClientResults(): ReactNode {
  const world = useView((state) => (state.world?.raft.followed?.isManual ? state.world : null));
  useDetails("partition", world?.raft.followed?.partition ?? null);
  const results =
    world === null ? [] : [...resultsOf(world).slice(-RESULTS_MAX), ...stateMachine(world)];
  if (results.length === 0) return null;
  return (
    <ul className="log-results" aria-label="Client">
      {results.map(({ command, outcome, tone }, at) => (
        <li key={at}>
          {command}: <b className={toneClass(tone)}>{outcome}</b>
        </li>
      ))}
    </ul>
  );
}

function resultsOf({ sent, requests, raft, nodes }: WorldView): Timed[] {
  const records = sent
    .filter(({ partition }) => partition === raft.followed?.partition)
    // The view has no requests for the records of a scenario's setup.
    .filter(({ id }) => requests.some(({ operation }) => operation === id))
    .map(({ key, attempts, sequence, state, isRejected, attemptAtUs }): Timed => ({
      atUs: attemptAtUs,
      command: `Client ${attempts > 1 ? "resent" : "sent"} ${key}${sequence === null ? "" : ", with a serial number"}`,
      outcome: state !== "failed" ? state : isRejected ? "rejected" : "no response",
      tone: state === "failed" ? "bad" : state === "waiting" ? "warn" : "ok",
    }));
  const reads = raft.reads.map((read): Timed => {
    const { title, outcome, tone } = readWords(read, nodes[read.node]!);
    return { atUs: read.startedAtUs, command: title, outcome: outcome[0]!, tone };
  });
  return [...records, ...reads].sort((a, b) => a.atUs - b.atUs);
}

/** The records that the leader has applied, once a snapshot or a resent record makes them differ from its log. */
function stateMachine({ sent, raft, logs, partitions, summary: { leader } }: WorldView): Result[] {
  const differs =
    sent.some(({ attempts }) => attempts > 1) || (logs[leader ?? ""]?.snapshotIndex ?? 0) > 0;
  const replica = partitions[raft.followed?.partition ?? ""]?.replicaLogs.find(
    ({ node }) => node === leader,
  );
  const keys = replica?.records.map(({ key, value }) => key || value) ?? [];
  if (!differs || keys.length === 0) return [];
  const outcome = (keys.length > APPLIED_MAX ? "… " : "") + keys.slice(-APPLIED_MAX).join(", ");
  return [{ command: `${leader}’s state machine`, outcome, tone: "ink" }];
}
