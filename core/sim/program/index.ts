/** The page's entry point for node runs. It is not published: the protocol and the file are the interface. */
export { describeNodeAction, readNodeRun, replayNodeRun } from "./nodeRun.ts";
export type { NodeRun, NodeVerdict } from "./nodeRun.ts";
export { entryAt, lastIndex, lastTerm, matchIndex, snapshotIndex } from "./nodeState.ts";
export type { NodeStep, ProgramNode } from "./programNode.ts";
export type { ProgramAction } from "./programRun.ts";
export type { ProgramWorld } from "./programWorld.ts";
export type { NodeState, Output } from "./protocol.ts";
