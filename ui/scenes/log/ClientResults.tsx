import type { WorldView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { toneClass } from "../marks/paint.ts";
import type { Tone } from "../marks/paint.ts";
import { readWords } from "./readWords.ts";

interface Result {
  readonly atUs: number;
  readonly command: string;
  readonly outcome: string;
  readonly tone: Tone;
}

const RESULTS_MAX = 2;

/** The client's latest records and reads in the followed group, oldest first. */
export function ClientResults(): ReactNode {
  const world = useView((state) => (state.world?.raft.followed?.isManual ? state.world : null));
  const results = world === null ? [] : resultsOf(world).slice(-RESULTS_MAX);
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

function resultsOf({ sent, requests, raft, nodes }: WorldView): Result[] {
  const records = sent
    .filter(({ partition }) => partition === raft.followed?.partition)
    // The view has no requests for the records of a scenario's setup.
    .filter(({ id }) => requests.some(({ operation }) => operation === id))
    .map(({ key, attempts, sequence, state, isRejected, attemptAtUs }): Result => ({
      atUs: attemptAtUs,
      command: `Client ${attempts > 1 ? "resent" : "sent"} ${key}${sequence === null ? "" : ", with a serial number"}`,
      outcome: state !== "failed" ? state : isRejected ? "rejected" : "no response",
      tone: state === "failed" ? "bad" : state === "waiting" ? "warn" : "ok",
    }));
  const reads = raft.reads.map((read): Result => {
    const { title, outcome, tone } = readWords(read, nodes[read.node]!);
    return { atUs: read.startedAtUs, command: title, outcome: outcome[0]!, tone };
  });
  return [...records, ...reads].sort((a, b) => a.atUs - b.atUs);
}
