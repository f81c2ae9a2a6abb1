import { nodeName } from "../base/format.ts";
import type { NodeId } from "../base/ids.ts";
import type { BrokerEvent } from "../broker/event.ts";
import type { HardState } from "../raft/message.ts";
import type { WorldEvent } from "../world/worldEvent.ts";

/**
 * Describes an event that the `events` directive prints by default: leader changes, membership, and storage
 * events. Returns null for requests, messages and routine follower events.
 */
export function eventText({ event }: WorldEvent): string | null {
  switch (event.kind) {
    case "processStarted":
      return event.incarnation === 1 ? null : `starts for the ${ordinal(event.incarnation)} time`;
    case "processKilled":
      return event.shutdown ? `shuts down, and its handover is ${event.shutdown}` : "is killed";
    case "powerLost": {
      const when = event.writeInterrupted ? " during a write" : "";
      const loss = `${event.lostBytes} unsynced bytes are lost, ${event.keptBytes} survive`;
      return `loses power${when}: ${loss}`;
    }
    case "writeTorn":
      return `a write to ${event.file} is torn: ${event.keptBytes} bytes survive, ${event.lostBytes} are lost`;
    case "syncFailed":
      return "a sync fails";
    case "syncLied":
      return "a sync reports success but persists nothing";
    case "bitFlipped":
      return `bit ${event.bit} of byte ${event.byte} of ${event.file} flips`;
    case "diskWiped":
      return `its disk is wiped and becomes generation ${event.generation}`;
    case "diskReplaced":
      return event.backupAtUs === null
        ? "loses all files on its disk"
        : "its disk is restored from the backup";
    case "requestFaultHit":
      return `fault ${event.fault} hits a ${event.api} request from ${event.clientId}: ${event.spec.error ?? event.spec.effect}`;
    case "actionRefused":
      return `${event.action.kind} is rejected: ${event.message}`;
    case "ruleBroken":
      return `"${event.violation.rule}" is violated: ${event.violation.text}`;
    case "recovered": {
      const { snapshotIndex, entryCount } = event;
      const log = `${entryCount} entries${snapshotIndex > 0 ? ` after snapshot ${snapshotIndex}` : ""}`;
      const tail =
        event.cutBytes > 0
          ? `; truncates a torn tail of ${event.cutBytes} ${event.cutBytes === 1 ? "byte" : "bytes"}`
          : "";
      const ignored = event.ignored.map(({ file, reason }) => `; ignores ${file}: ${reason}`);
      return `recovers ${hardStateText(event)}, ${log}${tail}${ignored.join("")}`;
    }
    // `damageFound` is not printed, because this event always accompanies it.
    case "stopped":
      return `stops: ${event.reason}`;
    case "logTruncated":
      return `truncates entries ${event.fromIndex} to ${event.toIndex} from its log`;
    case "replicaTruncated": {
      const { topic, partition, fromOffset, toOffset, committedCount } = event;
      const loss = committedCount === 0 ? "" : `: ${committedCount} of these were committed`;
      return `truncates ${topic}-${partition} from offset ${fromOffset} to ${toOffset}${loss}`;
    }
    case "snapshotTaken":
      return `takes a snapshot at ${event.index} of term ${event.term}`;
    case "snapshotInstalled":
      return `installs the snapshot at ${event.index} of term ${event.term} from ${nodeName(event.from)}`;
    case "snapshotSent":
      return `sends ${nodeName(event.to)} the snapshot at ${event.index}`;
    case "snapshotSendFailed":
      return `gives up sending ${nodeName(event.to)} a snapshot`;
    case "segmentStarted":
      return `starts segment ${event.segment}`;
    case "segmentsRemoved":
      return `removes segments ${event.from} to ${event.to}`;
    case "diskFull":
      return "runs out of disk space";
    case "diskSpaceReturned":
      return "has free disk space again";
    case "roleChanged":
      if (event.to === "leader") return `becomes the leader in term ${event.term}`;
      return event.from === "leader" ? `steps down: ${CAUSES[event.cause]}` : null;
    case "outOfService":
      return `is out of service: ${event.reason}`;
    case "joinAsked":
      return `asks to join with a disk of generation ${event.generation}`;
    case "membershipChanged": {
      const learners = event.learners.length === 0 ? "" : `, learners ${names(event.learners)}`;
      return `now has voters ${names(event.voters)}${learners}`;
    }
    default:
      return null;
  }
}

const CAUSES: Readonly<Record<Extract<BrokerEvent, { kind: "roleChanged" }>["cause"], string>> = {
  electionTimeout: "its election timer expired",
  askedToTimeOut: "it was forced to time out",
  askedToTakeOver: "the leader asked it to take over",
  preVoteWon: "it won a pre-vote",
  electionWon: "it won an election",
  electionLost: "it lost an election",
  higherTerm: "there is a higher term",
  leaderFound: "it found a leader",
  quorumLost: "it lost its quorum",
};

export const names = (nodes: readonly NodeId[]): string => nodes.map(nodeName).join(" ");

export const voteName = (vote: NodeId): string => (vote === 0 ? "none" : nodeName(vote));

export function hardStateText(state: HardState | null): string {
  if (state === null) return "no term";
  return `term ${state.term}, vote ${voteName(state.vote)}, commit ${state.commit}`;
}

function ordinal(n: number): string {
  return ["first", "second", "third"][n - 1] ?? `${n}th`;
}
