import { explain } from "@chronik/core/view";
import { expect, test } from "vitest";
import { plainText } from "../../core/base/richText.ts";
import { byHand, DELIVER, elect, emptyLogs } from "../../core/sim/paperScripts.ts";
import { scriptedRun } from "../../core/sim/story/scriptedRun.ts";
import { Replay } from "../../src/session/replay.ts";

/** The headline at the end of a script or, with `ref`, the answer about that fact. */
function said(script: string, ref?: string): string {
  const { run, endsAtUs } = scriptedRun(script.replaceAll("; ", "\n"));
  const followed = run.options.emptyRaftLogs === true ? "orders-0" : null;
  const replay = new Replay(run, null, "explained", undefined, followed);
  while (replay.runChunk(run.actions, endsAtUs).kind === "unfinished");
  const { what, why } = replay.view().sentence;
  return ref === undefined
    ? `${plainText(what)} ${plainText(why)}`
    : plainText(explain({ ref, atUs: endsAtUs }, replay.explained()).answer);
}

const KAFKA = "cluster; timeOut n1; run 700ms; createTopic orders; run 2s";
const PAPER = `${emptyLogs(3)}; timeOut n1 raftGroup=orders-0; run 1s`;

test("an acknowledgment after a move names the ISR without the removed replica", () => {
  const script = `${KAFKA}; admin reassign orders-0 1,2; run 2s; produce orders 0 key=a value=1; run 1s`;
  expect(said(script)).toContain("the ISR, {n1, n2}, has it on disk");
});

test("a new order of the same replicas is no move", () => {
  expect(said(`${KAFKA}; admin reassign orders-0 2,3,1; run 500ms`)).not.toContain("is moving");
});

test("a node that has deleted its replica follows no leader", () => {
  const script = `${PAPER}; setVoters orders-0 n1 n3; run 3s`;
  expect(said(script, "role:n2")).toBe("n2 deleted its replica after it had left the group.");
});

test("a restarted node follows no leader before it has opened the group", () => {
  const script = `${PAPER}; kill n2; restart n2; run 1ms`;
  expect(said(script, "role:n2")).toContain("Raft has not started yet on n2.");
});

test("a node whose disk was wiped is in term 0", () => {
  const script = `${KAFKA}; kill n3; restart n3; run 1s; wipeDisk n3; restart n3; run 1ms`;
  expect(said(script, "role:n3")).toContain("knows of no leader in term 0");
});

test("a follower knows a leader that has won another term without it", () => {
  const again = "timeOut n3 raftGroup=orders-0";
  const drop = (node: number): string => `dropInbox orders-0 node=n${node}`;
  const missed = [again, drop(2), DELIVER, drop(3), "timeOut n1 raftGroup=orders-0", drop(2)];
  const script = byHand(
    3,
    elect(1),
    DELIVER,
    DELIVER,
    DELIVER,
    DELIVER,
    missed,
    DELIVER,
    DELIVER,
    DELIVER,
  );
  expect(said(script, "role:n2")).toContain("n2 has heard from n1, the leader of term 3.");
});

test("a resent record that was acknowledged is not called unacknowledged", () => {
  const script = `${PAPER}; produce orders 0 key=a value=1 node=n1; run 1s; kill n1; resend; run 1ms`;
  expect(said(script)).toMatch(/^Record a is being resent\./);
});
