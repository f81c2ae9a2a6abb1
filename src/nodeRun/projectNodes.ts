import type { Flight } from "@chronik/core/sim";
import { lastIndex, lastTerm, snapshotIndex } from "@chronik/core/sim/program";
import type { ProgramNode, ProgramWorld } from "@chronik/core/sim/program";
import type { FlightView, LogCellView, LogRowView, NodeView, WorldView } from "@chronik/core/view";
import { cutViews, historyView, linkViews } from "@chronik/core/view/parts";
import { brief, messageFacts, opText } from "./wording.ts";

/** The view has this many entries on either side of the entry in question. */
const WINDOW = 40;
const FLIGHTS_MAX = 300;

/** A view for the Cluster, Log and History scenes, from the state that the nodes have reported. */
export function projectNodes(world: ProgramWorld, position: number | undefined): WorldView {
  const { processes, options, faults } = world;
  const nodes = processes.map((process) => nodeView(process, world));
  const last = Math.max(...processes.map(({ state }) => lastIndex(state)));
  const firstIndex = Math.max(1, Math.min(last, position ?? last) - WINDOW);
  const leader = nodes.toSorted((a, b) => b.term - a.term).find(({ role }) => role === "leader");
  const flights = [...world.recentFlights(), ...world.flights()].toSorted((a, b) => a.id - b.id);
  return {
    ...UNREPORTED,
    nowUs: world.nowUs,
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
      timeoutMinUs: electionUs(world),
      timeoutMaxUs: 2 * electionUs(world),
      heldLearners: [],
      rejections: {},
      reads: [],
      partitionGroup: null,
    },
    cuts: cutViews(faults),
    links: linkViews(faults),
    network: {
      latencyMinUs: options.latencyMinUs,
      latencyMaxUs: options.latencyMaxUs,
      lossPercent: 0,
    },
    flights: flights.slice(-FLIGHTS_MAX).map(flightView),
    log: { firstIndex, columns: [] },
    logs: Object.fromEntries(
      processes.map((process) => [process.name, logView(process, firstIndex)]),
    ),
    history: historyView(world.history),
  };
}

/** The node protocol has no disks, Readys, partitions or narration. */
const UNREPORTED = {
  sentence: { eventId: 0, what: [], why: [] },
  suggestion: {
    id: "",
    title: "",
    text: "",
    watchFor: "",
    action: { kind: "seek", label: "", atUs: 0 },
  },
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

const electionUs = ({ options }: ProgramWorld): number => options.electionTicks * options.tickUs;

function nodeView(process: ProgramNode, world: ProgramWorld): NodeView {
  const { name, node, state, isRunning, isPaused } = process;
  const { role = "follower", term = 0 } = state;
  const { processes, faults } = world;
  const timer = role === "leader" ? undefined : process.timers.get("election");
  const voters = processes.filter(
    (other) => other.state.term === term && other.state.voted_for === name,
  );
  const crash = crashesOf(world, node).findLast(({ atUs }) => atUs <= world.nowUs);
  const isCutFrom = (other: ProgramNode): boolean =>
    faults.cuts.some(({ nodes }) => nodes.includes(node) !== nodes.includes(other.node));
  return {
    name,
    id: node,
    process: isRunning ? "running" : "crashed",
    hasPower: isRunning || crash?.kind === "killProcess",
    processSinceUs: crash?.atUs ?? 0,
    role: !isRunning ? "follower" : role === "pre_candidate" ? "preCandidate" : role,
    term,
    votedFor: state.voted_for ?? null,
    leader: state.leader ?? null,
    commit: state.commit ?? 0,
    applied: state.applied ?? 0,
    votes: Object.fromEntries(
      [process, ...(role === "candidate" ? voters : [])].map((voter) => [voter.name, "granted"]),
    ),
    votesNeeded: Math.floor(processes.length / 2) + 1,
    isolated:
      processes.length > 1 && processes.every((other) => other === process || isCutFrom(other)),
    timer:
      timer === undefined
        ? null
        : {
            startedAtUs: timer.setAtUs,
            expiresAtUs: timer.expiresAtUs,
            longestUs: 2 * electionUs(world),
          },
    isPaused,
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

export const crashesOf = ({ run }: ProgramWorld, node: number): ProgramWorld["run"]["actions"] =>
  run.actions.filter(
    (action) =>
      action.kind === "powerCut" ||
      ((action.kind === "kill" || action.kind === "killProcess") && action.node === node),
  );

function logView({ name, state, isRunning }: ProgramNode, firstIndex: number): LogRowView {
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
    appliedKnown: isRunning,
    lastIndex: snapshot + log.length,
    lastTerm: lastTerm(state),
    persistedIndex: snapshot + log.length,
    snapshotIndex: snapshot,
    values: Object.keys(kv)
      .toSorted()
      .map((key) => `${brief(key)}=${brief(kv[key])}`),
    note: "",
    noteTone: "plain",
    tornIndex: null,
    tornTerm: 0,
    stranded: [],
    progress: null,
  };
}

function flightView(flight: Flight): FlightView {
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
