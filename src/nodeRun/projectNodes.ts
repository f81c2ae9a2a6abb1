import { isLinkCut, nodeId, nodeName } from "@chronik/core/base";
import {
  completedStep,
  type Conditions,
  crashTimes,
  electionUs,
  historyAt,
  isUp,
  lastIndex,
  lastTerm,
  type Message,
  type NodeRun,
  type NodeState,
  type NodeStep,
  RECENT_US,
  snapshotIndex,
} from "@chronik/core/raftCheck";
import type { FlightView, LogCellView, LogRowView, NodeView, WorldView } from "@chronik/core/view";
import { cutViews, historyView, linkViews, majorityOf } from "@chronik/core/view/parts";
import { brief, messageFacts, opText } from "./wording.ts";

/** The view has this many entries on either side of the entry in question. */
const WINDOW = 40;
const FLIGHTS_MAX = 300;

/** A node at one time. One that is down keeps its last state. */
export interface RecordedNode extends Pick<NodeStep, "node" | "timer"> {
  readonly name: string;
  readonly state: NodeState;
  readonly crashedAtUs: number;
}

/** A view for the Cluster, Log and History scenes, from the state that the nodes have reported. */
export function projectNodes(nodeRun: NodeRun, nowUs: number): WorldView {
  const { options } = nodeRun.run;
  const { position } = nodeRun.verdict;
  const faults = nodeRun.conditions.findLast(({ atUs }) => atUs <= nowUs)!;
  const processes = nodesAt(nodeRun, nowUs);
  const timeoutUs = electionUs(options);
  const nodes = processes.map((process) => nodeView(process, processes, faults, 2 * timeoutUs));
  const last = Math.max(...processes.map(({ state }) => lastIndex(state)));
  const firstIndex = Math.max(1, Math.min(last, position ?? last) - WINDOW);
  const leader = nodes.toSorted((a, b) => b.term - a.term).find(({ role }) => role === "leader");
  const flights = flightsAt(nodeRun, nowUs).slice(-FLIGHTS_MAX).map(flightView);
  return {
    ...UNREPORTED,
    nowUs,
    summary: {
      term: Math.max(...nodes.map(({ term }) => term)),
      leader: leader?.name ?? null,
      commit: leader?.commit ?? 0,
      lastIndex: last,
    },
    // Play restarts a recording, so its violation must not disable the button.
    safety: { rules: [], violation: null },
    nodeNames: nodes.map(({ name }) => name),
    nodes: Object.fromEntries(nodes.map((node) => [node.name, node])),
    raft: {
      preVote: false,
      checkQuorum: false,
      heartbeatUs: options.heartbeatTicks * options.tickUs,
      timeoutMinUs: timeoutUs,
      timeoutMaxUs: 2 * timeoutUs,
      heldLearners: [],
      rejections: {},
      reads: [],
    },
    cuts: cutViews(faults),
    links: linkViews(faults),
    network: {
      latencyMinUs: options.latencyMinUs,
      latencyMaxUs: options.latencyMaxUs,
      lossPercent: 0,
    },
    flights,
    exchange: flights.filter(
      ({ kind }) => kind === "vote" || kind === "append" || kind === "snapshot",
    ),
    log: { firstIndex, columns: [] },
    logs: Object.fromEntries(
      processes.map((process) => [process.name, logView(process, faults, firstIndex)]),
    ),
    history: historyView(historyAt(nodeRun, nowUs)),
  };
}

/** The node protocol has no disks, Readys, partitions or narration. */
const UNREPORTED = {
  sentence: { eventId: 0, what: [], why: [] },
  run: { bands: [], marks: [] },
  runDetails: [],
  events: [],
  writes: [],
  partitionNames: [],
  requests: [],
  pending: [],
  lookups: [],
  losses: [],
  sent: [],
  groups: [],
  clients: [],
  requestFaults: [],
  adminAnswers: [],
  readies: {},
  diskFaults: {},
  disks: {},
  diskBytes: {},
  writePaths: {},
  writtenLogs: {},
  writtenSizes: {},
  partitions: {},
  partitionDetails: {},
  pendingCount: 0,
  quorum: null,
  inspection: null,
} satisfies Partial<WorldView>;

export function nodesAt(nodeRun: NodeRun, nowUs: number): RecordedNode[] {
  return Array.from({ length: nodeRun.run.options.nodeCount }, (_, at) => {
    const node = nodeId(at + 1);
    const { state = {}, timer = null } = completedStep(nodeRun, node, nowUs) ?? {};
    const crashedAtUs = crashTimes(nodeRun, node).findLast((atUs) => atUs <= nowUs) ?? 0;
    return { node, name: nodeName(node), state, timer, crashedAtUs };
  });
}

function flightsAt({ messages, legs }: NodeRun, nowUs: number): Message[] {
  const endOf = ({ lostAtUs, heldAtUs, arrivesAtUs }: Message): number =>
    lostAtUs ?? (heldAtUs === null ? arrivesAtUs : Infinity);
  return messages
    .filter((message) => message.sentAtUs <= nowUs && endOf(message) >= nowUs - RECENT_US)
    .map((message) => ({
      ...message,
      ...legs.find(({ id, untilUs }) => id === message.id && nowUs < untilUs),
      lostAtUs: endOf(message) <= nowUs ? message.lostAtUs : null,
    }));
}

function nodeView(
  process: RecordedNode,
  processes: readonly RecordedNode[],
  faults: Conditions,
  longestUs: number,
): NodeView {
  const { name, node, state } = process;
  const { role = "follower", term = 0 } = state;
  const status = faults.statuses[node - 1];
  const isRunning = isUp(status);
  const timer = role === "leader" || !isRunning ? null : process.timer;
  const voters = processes.filter(
    (other) => other.state.term === term && other.state.voted_for === name,
  );
  const isCutFrom = (other: RecordedNode): boolean =>
    isLinkCut({ cuts: faults.cuts }, node, other.node);
  return {
    name,
    id: node,
    process: isRunning ? "running" : "crashed",
    hasPower: status !== "powerless",
    processSinceUs: process.crashedAtUs,
    role: !isRunning ? "follower" : role === "pre_candidate" ? "preCandidate" : role,
    term,
    votedFor: state.voted_for ?? null,
    leader: state.leader ?? null,
    commit: state.commit ?? 0,
    applied: state.applied ?? 0,
    votes: Object.fromEntries(
      [process, ...(role === "candidate" ? voters : [])].map((voter) => [voter.name, "granted"]),
    ),
    votesNeeded: majorityOf(processes.length),
    isolated:
      processes.length > 1 && processes.every((other) => other === process || isCutFrom(other)),
    timer:
      timer === null
        ? null
        : {
            startedAtUs: timer.setAtUs,
            expiresAtUs: timer.expiresAtUs,
            longestUs,
          },
    isPaused: status === "paused",
    ...NO_BROKER,
  };
}

const NO_BROKER = {
  rack: null,
  pausedTimer: null,
  write: null,
  metadataHash: "",
  membership: "voter",
  brokerEpoch: 0,
  isFenced: false,
  isDamaged: false,
  isDiskFull: false,
  hasDiskLied: false,
  clockPercent: 100,
} as const;

function logView(
  { name, node, state }: RecordedNode,
  { statuses }: Conditions,
  firstIndex: number,
): LogRowView {
  const { log = [], commit = 0, applied = 0, kv = {} } = state;
  const snapshot = snapshotIndex(state);
  const first = Math.max(firstIndex, snapshot + 1);
  const entries = log.slice(first - snapshot - 1, Math.max(0, firstIndex + 2 * WINDOW - snapshot));
  return {
    node: name,
    cells: entries.map(({ term, op }, at): LogCellView => {
      const [index, label] = [first + at, opText(op)];
      return {
        index,
        term,
        state: index <= commit ? "committed" : "disk",
        label,
        command: brief(label, 6),
        bytes: 0,
      };
    }),
    commit,
    applied,
    appliedKnown: isUp(statuses[node - 1]),
    lastIndex: snapshot + log.length,
    lastTerm: lastTerm(state),
    persistedIndex: snapshot + log.length,
    snapshotIndex: snapshot,
    values: Object.keys(kv)
      .toSorted()
      .map((key) => `${brief(key)}=${brief(kv[key])}`),
    note: "",
    noteTone: "plain",
    isUnreported: state.log === undefined && state.term !== undefined,
    tornIndex: null,
    tornTerm: 0,
    stranded: [],
    progress: null,
  };
}

function flightView(flight: Message): FlightView {
  const { id, from, to, sentAtUs, arrivesAtUs, lostAtUs, heldAtUs } = flight;
  const { isWaiting, movesFromUs, movesFromFraction, isDuplicate } = flight;
  const times = { sentAtUs, arrivesAtUs, lostAtUs, heldAtUs, movesFromUs, movesFromFraction };
  return {
    id,
    from: from.name,
    to: to.name,
    isWaiting,
    isDuplicate,
    ...times,
    ...messageFacts(flight),
  };
}
