import type { MetadataRead, ReadFailure } from "../../../broker/consensus/metadataRead.ts";
import type { WorldEvent } from "../../../sim/worldEvent.ts";
import type { RichText } from "../../model/text.ts";
import { entryNoun, nodeList, nodeNoun, say } from "../richText.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";

/** Describes reads of the metadata. */
export function raftControlEventView({ node, event }: WorldEvent): EventDraft | null {
  return event.kind === "readProgressed" ? readProgressed(node, event.read) : null;
}

const FAILURES: Readonly<Record<ReadFailure, string>> = {
  noLeader: "It knows no leader that could confirm the read.",
  leaderChanged: "The leader changed before a majority confirmed the read.",
  timedOut: "It did not complete within two election timeouts.",
};

function readProgressed(node: number, read: MetadataRead): EventDraft | null {
  const n = nodeNoun(node);
  const { state, confirmedBy, topics = [], failure } = read;
  if (failure !== undefined)
    return draft(2, "warn", say`A read on ${n} failed.`, say`${FAILURES[failure]}`);
  if (state === "served") {
    const value = topics.length === 0 ? "no topics" : topics.join(", ");
    return draft(2, "plain", say`A read on ${n} returned ${value}.`, guarantee(read));
  }
  if (state !== "confirming" || confirmedBy.length > 1) return null;
  return draft(
    2,
    "plain",
    say`${n} started a ReadIndex read.`,
    say`The leader must first hear from a majority that it is still the leader.`,
  );
}

function guarantee({ index, leaseLeftUs, confirmedBy }: MetadataRead): RichText {
  if (index === undefined) return say`A local read asks no other node, so it may be stale.`;
  if (leaseLeftUs !== undefined)
    return say`By its own clock, its lease was still valid, so it asked no other node.`;
  return confirmedBy.length === 0
    ? say`It had applied ${entryNoun(index)}, the read index that the leader confirmed.`
    : say`${nodeList(confirmedBy)} confirmed its leadership, and it had applied ${entryNoun(index)}.`;
}
