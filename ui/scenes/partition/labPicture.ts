import type { ReplicaLogView, WorldView } from "@chronik/core/view";
import { countText } from "../../shared/countText.ts";
import { memberRole } from "./memberRole.ts";
import { phrase } from "./picture.ts";
import type { CellPicture, Phrase } from "./picture.ts";
import type { ReplicaPicture, Subject } from "./replicaPicture.ts";

/** The facts that the Lab adds to a lesson's picture of a partition. */

export function withLabDetails(
  replica: ReplicaPicture,
  log: ReplicaLogView,
  subject: Subject,
): ReplicaPicture {
  const { world, partition } = subject;
  const { node, role, logStartOffset, logEndOffset, highWatermark } = log;
  const { name, mode, leaderEpoch, proposedIsr } = partition;
  const isOut = !replica.isInIsr;
  const isJoining = isOut && (proposedIsr?.includes(node) ?? false);
  const isTroubled = isOut || replica.condition !== "up" || replica.isIsolated;
  const lag = isTroubled && role !== "leader" ? lagOf(log, subject) : [];
  const start = logStartOffset === 0 ? "" : `log start offset ${logStartOffset}, `;
  const place = isJoining ? "joining ISR" : isOut ? "out of ISR" : "in ISR";
  const member = memberRole(partition.move, node);
  return {
    ...replica,
    title: isOut && !replica.hasPennant ? phrase("warn", "Out of the ISR") : replica.title,
    notes: [
      ...(world.nodes[node]?.hasDiskLied ? [phrase("bad", "fsync lied")] : []),
      ...(member === null ? [] : [phrase("ink", member.title.toLowerCase())]),
      ...replica.notes,
      ...(isJoining ? [phrase("ok", "joining the ISR", "joining")] : []),
      ...(role === "leader"
        ? [phrase("quiet", `${mode === "raft" ? "term" : "epoch"} ${leaderEpoch}`)]
        : []),
      ...(role === "inIsr" && !isTroubled && member === null ? [phrase("quiet", "in sync")] : []),
    ],
    cells: replica.cells.map((cell) => withRecordDetails(cell, log, name)),
    lab: {
      ref: `replica:${name}@${node}`,
      summary: `${node}: ${start}log end offset ${logEndOffset}, high watermark ${highWatermark}, ${place}`,
      lag,
      staleWatermark:
        !log.alive || highWatermark === partition.highWatermark ? null : highWatermark,
    },
  };
}

function lagOf(log: ReplicaLogView, { world, partition }: Subject): Phrase[] {
  const leader = partition.replicaLogs.find(({ role }) => role === "leader");
  if (leader === undefined) return [];
  const behind = Math.max(0, leader.logEndOffset - log.logEndOffset);
  const count = countText(behind);
  const records = `${count} ${behind === 1 ? "record" : "records"} behind`;
  const distance =
    behind === 0 ? phrase("ink", "not behind") : phrase("ink", records, `${count} behind`);
  if (log.lastFetchAtUs === undefined) return [distance];
  const ago = `${(Math.max(0, world.nowUs - log.lastFetchAtUs) / 1e6).toFixed(1)} s ago`;
  return [distance, phrase("quiet", `last fetch ${ago}`, `fetch ${ago}`)];
}

/** No cell has room for a longer value, so trying it would only cost a layout. */
const VALUE_MAX = 15;

function withRecordDetails(cell: CellPicture, log: ReplicaLogView, partition: string): CellPicture {
  const record = log.records.find(({ offset }) => offset === cell.offset);
  if (record === undefined) return cell;
  const { offset, key, value } = record;
  const title = `offset ${offset}: ${key} = ${value}${cell.note === "" ? "" : `, ${cell.note}`}`;
  return {
    ...cell,
    look: !log.alive && cell.look === "solid" ? "pale" : cell.look,
    note: cell.note || (key === "" || value.length > VALUE_MAX ? "" : `= ${value}`),
    details: { ref: `record:${partition}:${offset}`, title },
  };
}

/** The partition's metadata and losses, for the line below the picture. */
export function partitionFacts({ partitions, losses }: WorldView, name: string): Phrase[] {
  const partition = partitions[name];
  if (partition === undefined) return [];
  const { replicas, partitionEpoch, move, removingReplicas, uncleanLossCount } = partition;
  const addingReplicas = partition.addingReplicas.filter(
    (node) => !removingReplicas.includes(node),
  );
  const start = Math.max(0, ...partition.replicaLogs.map((log) => log.logStartOffset));
  const lost = losses.filter((loss) => loss.partition === name).map(({ value }) => value);
  const listed = [...(lost.length > LOST_MAX ? ["…"] : []), ...lost.slice(-LOST_MAX)].join(", ");
  return [
    phrase("quiet", `Replicas ${replicas.join(", ")}`),
    phrase("quiet", `partition epoch ${partitionEpoch}`),
    start > 0 && phrase("quiet", `starts at offset ${start}`),
    addingReplicas.length > 0 && phrase("ink", `adding ${addingReplicas.join(", ")}`),
    removingReplicas.length > 0 && phrase("ink", `removing ${removingReplicas.join(", ")}`),
    move !== undefined && phrase("ink", `waiting for ${move.waitsFor}`),
    uncleanLossCount > lost.length &&
      phrase("bad", `${uncleanLossCount} lost in unclean elections`),
    lost.length > 0 &&
      phrase("bad", `${lost.length} ${lost.length === 1 ? "record" : "records"} lost: ${listed}`),
  ].filter((fact) => fact !== false);
}

const LOST_MAX = 5;
