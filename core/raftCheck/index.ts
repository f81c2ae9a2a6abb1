/** The page's entry point for node runs. It is not published: the protocol and the file are the interface. */
export type { KeyHistory } from "../invariants/linearizability.ts";
export { electionUs } from "../machines/options/runOptions.ts";
export { RECENT_US } from "../base/recent.ts";
export { fieldOf, isResponse, outcomeOf, plainName, requestType } from "./messageFields.ts";
export { describeNodeAction } from "./nodeRun.ts";
export type { NodeRun, NodeVerdict } from "./nodeRun.ts";
export { entryAt, lastIndex, lastTerm, matchIndex, snapshotIndex } from "./nodeState.ts";
export { parseNodeRun } from "./parseNodeRun.ts";
export type { ParsedNodeRun } from "./parseNodeRun.ts";
export type { ProgramAction } from "./programRun.ts";
export type { NodeState } from "./protocol.ts";
export { readNodeRun } from "./readNodeRun.ts";
export { becameLeader, completedStep, crashTimes, historyAt, isStart, isUp } from "./recording.ts";
export type { Conditions, Message, NodeStep } from "./recording.ts";
