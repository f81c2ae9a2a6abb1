/** The options of bare Raft nodes that a search tries. A run takes one choice from every row. */
import type { LibraryOptions } from "./options.ts";

type Row = readonly Partial<LibraryOptions>[];

/** The default, which a search's first run takes, and then these values. */
const oneOf = <Name extends keyof Row[number]>(name: Name, ...values: Row[number][Name][]): Row => [
  {},
  ...values.map((value) => (value === undefined ? {} : { [name]: value })),
];

const FAST = {
  tickUs: 100_000,
  electionTicks: 4,
  heartbeatTicks: 2,
  latencyMinUs: 300,
  latencyMaxUs: 1_000,
  // A host has no clients, but waits allow this long for its stages.
  clientLatencyMaxUs: 1_000,
  syncMinUs: 100,
  syncMaxUs: 900,
};

const TIMING: Row = [
  FAST,
  FAST,
  FAST,
  { ...FAST, latencyMinUs: 20, latencyMaxUs: 200 },
  { ...FAST, electionTicks: 3, heartbeatTicks: 1, maxElectionTicks: 7 },
  {
    ...FAST,
    electionTicks: 5,
    heartbeatTicks: 3,
    tickUs: 15_000,
    keepElectionTimer: true,
    rejectStaleTerms: true,
  },
  // Ticks fall between the stages of a Ready, and timeouts are fixed.
  { ...FAST, tickUs: 4_000, maxElectionTicks: 5 },
];

const EXTENDED = { usesExtensions: true };
const ALL_EXTENSIONS = {
  ...EXTENDED,
  batchAppend: true,
  skipBroadcastCommit: true,
  commitInVotes: true,
  maxUncommittedSizeBytes: 12,
};

export const OPTION_CHOICES: readonly Row[] = [
  [3, 3, 3, 3, 3, 3, 1, 2, 2, 4, 5].map((nodeCount) => ({ nodeCount })),
  oneOf("spareCount", 0, 0, 1, 1, 2),
  TIMING,
  oneOf("storageWrites", "async", "pipelined"),
  oneOf("preVote", true),
  oneOf("checkQuorum", false, true),
  oneOf("readOnly", "safe", undefined, undefined, "leaseBased"),
  oneOf("maxSizePerMsgBytes", 0, 50, 60, 100),
  oneOf("commandBytes", 1),
  oneOf("maxCommittedSizePerReadyBytes", undefined, 1, 25, 50, 80),
  oneOf("maxInflightMessages", 1, 2, 5, 9),
  oneOf("maxInflightBytes", undefined, 1, 3, 60),
  oneOf("disableProposalForwarding", false, undefined, true),
  oneOf("disableConfChangeValidation", false, undefined, undefined, undefined, true),
  oneOf("stepDownOnRemoval", true),
  // Half of the runs have none of these, and so get all of the brokers' checks.
  [
    ...Array.from({ length: 8 }, () => ({})),
    EXTENDED,
    ALL_EXTENSIONS,
    { ...EXTENDED, batchAppend: true },
    { ...EXTENDED, groupCommit: true },
    { ...EXTENDED, priority: 1, commitInVotes: true },
    { commitInVotes: true, maxUncommittedSizeBytes: 0 },
    { skipBroadcastCommit: true, maxUncommittedSizeBytes: 3 },
    { ...ALL_EXTENSIONS, groupCommit: true, priority: -1 },
  ],
  oneOf("slowTakes", false, true),
  oneOf("slowWrites", false, true),
  oneOf("slowApplies", true),
  oneOf("reordersMessages", false, true),
  oneOf("compactsAlways", false, true),
  [{ sendsBadInput: true }, ...Array.from({ length: 24 }, () => ({}))],
  [...Array.from({ length: 22 }, () => ({})), { usesCodec: true }, { contractChecker: true }],
];
