import { majorityOf } from "@chronik/core/view/parts";
import type { WorldView } from "@chronik/core/view";
import { conditionOf } from "../marks/condition.ts";
import type { Condition } from "../marks/condition.ts";
import { phrase, recordPicture } from "./picture.ts";
import type { Focus, Phrase, RecordPicture } from "./picture.ts";

/** A Raft partition in one line: its replicas, and what became of the record sent since the step opened. */
export interface CounterpartPicture {
  readonly title: Phrase;
  readonly replicas: readonly { readonly name: string; readonly condition: Condition }[];
  readonly record: RecordPicture | null;
  readonly status: Phrase;
}

export function counterpartPicture(world: WorldView, focus: Focus): CounterpartPicture | null {
  const partition = world.partitions[focus.counterpart ?? ""];
  if (partition?.mode !== "raft") return null;
  const { name, replicaLogs } = partition;
  const upCount = replicaLogs.filter(({ alive }) => alive).length;
  const hasMajority = upCount >= majorityOf(replicaLogs.length);
  const up = `${upCount} of ${replicaLogs.length} up`;
  const sent = world.sent.findLast(
    ({ id, partition: to }) => to === name && !focus.before?.sent.some((old) => old.id === id),
  );
  const isAcked = sent?.state === "acknowledged";
  const quorum = hasMajority ? "a majority" : "no majority";
  const fate = `${sent?.key} is ${isAcked ? "acked" : "not acked"}`;
  return {
    title: phrase("ink", `${name}, replicated with Raft`, `${name} (Raft)`),
    replicas: replicaLogs.flatMap(({ node }) => {
      const view = world.nodes[node];
      return view === undefined ? [] : [{ name: node, condition: conditionOf(view) }];
    }),
    record: sent === undefined ? null : recordPicture(sent, isAcked ? "pale" : "empty", focus),
    status:
      sent === undefined
        ? phrase("quiet", `${up}: ${quorum}`, quorum)
        : phrase(
            isAcked || hasMajority ? "quiet" : "bad",
            `${up}, ${quorum}: ${fate}`,
            `${quorum}: ${fate}`,
            fate,
          ),
  };
}
