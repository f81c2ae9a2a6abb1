import type { NodeView, WriteView } from "@chronik/core/view";
import { useRef } from "react";
import { spanProgress } from "../shared/geometry/flightProgress.ts";
import type { Place, RingLayout } from "../shared/geometry/ringLayout.ts";
import { FsyncBar } from "../shared/glyph/FsyncBar.tsx";
import { NodePill } from "../shared/glyph/NodePill.tsx";
import { PennantIcon } from "../shared/glyph/RoleIcons.tsx";
import { useReadout } from "../shared/hooks/useMotion.ts";
import { useView } from "../pageContext.ts";
import { selectPartition } from "../shared/selectPartition.ts";
import { setText } from "../shared/setText.ts";
import { formatSeconds } from "../shared/timeText.ts";
import { labelPosition } from "./labelPosition.ts";
import { stateWord, stopReason } from "./nodeSentence.ts";

/** Shifts the top or bottom node's label clear of the messages on its links. */
const RISE = 18;
/**
 * In a narrow box, a larger shift would push long labels into the client above. This applies to clusters of
 * up to three nodes.
 */
const COMPACT_RISE = 4;
const COMPACT_RISE_NODES_MAX = 3;

interface NodeLabelProps {
  readonly name: string;
  readonly place: Place | undefined;
  readonly ring: RingLayout;
}

/** A node's name, state and disk activity. Hidden from screen readers, which use the node's own label. */
export function NodeLabel({ name, place, ring }: NodeLabelProps) {
  const node = useView((state) => state.world?.nodes[name]);
  const cutSinceUs = useView(
    (state) => state.world?.cuts.find((cut) => cut.nodes.includes(name))?.sinceUs ?? null,
  );
  const onDisk = useView((state) => {
    const { quorum } = state.world ?? {};
    const holder = quorum?.holders.find((other) => other.node === name);
    return quorum != null && holder?.state === "disk" ? quorum.index : null;
  });
  const leadsPartition = useView((state) => {
    const partition = selectPartition(state);
    return partition?.leader === name && partition.leaderAlive;
  });
  if (node === undefined || place === undefined) return null;
  // In a crowded ring, a progress bar would cover a neighbor or leave the box.
  const write = ring.crowded ? null : node.write;
  const isLow = ring.compact && ring.places.length <= COMPACT_RISE_NODES_MAX;
  const tone = detailTone(node);
  const isShort = ring.compact || (ring.crowded && tone === "quiet");
  const word = labelWord(node, ring);
  const isFollower = isPlainFollower(node) && !(ring.compact && node.isolated);
  const isRoomy = !ring.compact && !ring.crowded;
  const hasRoleLine = isRoomy && leadsPartition;
  // A label inside the ring has room for two lines.
  const isFull = hasRoleLine && place.label === "below";
  return (
    <div
      className={`node-label label-${place.label}`}
      style={labelPosition(place, ring, {
        isLeader: node.role === "leader",
        rise: isLow ? COMPACT_RISE : RISE,
      })}
      aria-hidden="true"
    >
      <div className="line">
        <NodePill node={name} />
        {ring.crowded && (ring.compact || isFollower) && tone === "quiet" ? null : (
          <span>{isRoomy && isFollower ? "Raft follower" : word}</span>
        )}
        {node.rack === null ? null : (
          <span className="micro quiet">{ring.compact ? node.rack : `rack ${node.rack}`}</span>
        )}
      </div>
      {hasRoleLine ? (
        <div className="line micro">
          <PennantIcon />
          <span>partition leader</span>
        </div>
      ) : null}
      {isShort || ((write !== null || isFull) && tone === "quiet") ? null : (
        <div className={`line micro cut-short ${TONES[tone]}`}>
          {detail(node, cutSinceUs, onDisk)}
        </div>
      )}
      {write === null ? null : (
        <Writing
          write={write}
          isBrief={ring.compact || place.label === "above" || place.label === "below"}
        />
      )}
    </div>
  );
}

/** Whether the node's only state is that of a voting follower. */
function isPlainFollower(node: NodeView): boolean {
  const { process, isPaused, isOutOfService, membership, role } = node;
  const isServing = process === "running" && !isPaused && !isOutOfService;
  return isServing && membership === "voter" && role === "follower";
}

function labelWord(node: NodeView, { compact }: RingLayout): string {
  // With room for only one line, show the most important state.
  if (compact) return node.isolated ? "isolated" : stateWord(node);
  if (node.process !== "crashed") return stateWord(node);
  return node.hasPower ? "killed" : "powered off";
}

/** The write in progress and its percentage. */
function Writing({ write, isBrief }: { write: WriteView; isBrief: boolean }) {
  const { startedAtUs, endsAtUs, activity, entry } = write;
  const percent = useRef<HTMLSpanElement>(null);
  useReadout((nowUs) => {
    const done = Math.floor(spanProgress(startedAtUs, endsAtUs, nowUs) * 100);
    setText(percent.current, `${done}%`);
  });
  const bar = <FsyncBar startedAtUs={startedAtUs} endsAtUs={endsAtUs} state="writing" height={6} />;
  if (isBrief) {
    return (
      <div className="line micro quiet">
        {bar}
        <span ref={percent} />
      </div>
    );
  }
  return (
    <>
      <div className="line micro quiet">
        <span className="cut-short">
          {entry === undefined ? activity : `writing ${entry.label}`},
        </span>{" "}
        <span ref={percent} />
      </div>
      <div className="line bar-line">{bar}</div>
    </>
  );
}

function detail(node: NodeView, cutSinceUs: number | null, onDisk: number | null): string {
  if (node.diskChange) return `disk ${node.diskChange}`;
  if (node.process === "crashed") return `at ${formatSeconds(node.processSinceUs)}`;
  if (node.process === "stopped") return node.isDamaged ? "needs repair" : stopReason(node);
  if (node.isOutOfService) return "disk not trusted";
  if (node.isDiskFull) return "disk full";
  if (node.hasDiskLied) return "fsync lied";
  if (node.clockPercent !== 100) return `clock at ${node.clockPercent}%`;
  if (node.isolated && cutSinceUs !== null) return `isolated at ${formatSeconds(cutSinceUs)}`;
  if (node.role === "candidate" || node.role === "preCandidate") {
    const granted = Object.values(node.votes).filter((vote) => vote === "granted").length;
    const votes = `${node.role === "candidate" ? "" : "pre-"}vote${granted === 1 ? "" : "s"}`;
    return `${granted} ${votes}, needs ${node.votesNeeded}`;
  }
  return onDisk === null ? `commit ${node.commit}` : `${onDisk} on disk`;
}

/** Only a "quiet" detail is dropped to save space or to show a write. */
function detailTone(node: NodeView): keyof typeof TONES {
  if (node.process === "stopped" || node.hasDiskLied || node.isOutOfService) return "bad";
  if (node.isDiskFull) return "warn";
  return node.process === "crashed" || node.isolated || node.clockPercent !== 100
    ? "plain"
    : "quiet";
}

const TONES = { bad: "tone-bad", warn: "tone-warn", plain: "quiet", quiet: "quiet" };
