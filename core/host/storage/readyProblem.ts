import { NO_NODE } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import type { HardState, Ready } from "../../raft/index.ts";
import { entriesProblem, isCount, notCount, snapshotProblem } from "../../raft/wellFormed.ts";

/** The stored state that a Ready must continue. */
interface Stored {
  readonly snapshotIndex: Index;
  readonly lastIndex: Index;
  readonly hardState: HardState;
}

/**
 * Why a Ready must not be written, or null. Recovery would treat its records as corruption, so a mistake such
 * as saving Readys out of order would otherwise make the directory unusable.
 */
export function readyProblem(ready: Ready, stored: Stored): string | null {
  const { snapshot, entries, hardState, mustSync } = Object(ready) as Ready;
  if (typeof mustSync !== "boolean") return "the argument must be the result of node.ready()";
  const malformed =
    (snapshot === null ? null : snapshotProblem(snapshot)) ??
    entriesProblem(entries, entries?.[0]?.index ?? null);
  if (malformed !== null) return malformed;

  const snapshotIndex = snapshot?.metadata.index ?? stored.snapshotIndex;
  if (snapshotIndex < stored.snapshotIndex) {
    return `snapshot ${snapshotIndex} is older than the stored snapshot ${stored.snapshotIndex}`;
  }
  const next = (snapshot === null ? stored.lastIndex : snapshotIndex) + 1;
  const first = entries[0]?.index ?? next;
  if (first > next) return `entry ${first} leaves a gap after entry ${next - 1}`;
  const committed = Math.max(snapshotIndex, stored.hardState.commit);
  if (first <= committed) return `entry ${first} would replace a committed entry`;
  const lastIndex = first + entries.length - 1;
  return hardState === null ? null : hardStateProblem(hardState, stored.hardState, lastIndex);
}

function hardStateProblem(next: HardState, before: HardState, lastIndex: number): string | null {
  for (const field of ["term", "vote", "commit"] as const) {
    if (!isCount(next?.[field])) return notCount(`hardState.${field}`, next?.[field]);
  }
  const { term, vote, commit } = next;
  if (term < before.term) return `the term went back from ${before.term} to ${term}`;
  if (term === before.term && before.vote !== NO_NODE && vote !== before.vote) {
    return `the vote in term ${term} changed from ${before.vote} to ${vote}`;
  }
  if (commit < before.commit)
    return `the commit index went back from ${before.commit} to ${commit}`;
  return commit > lastIndex
    ? `commit index ${commit} is beyond the last entry, ${lastIndex}`
    : null;
}
