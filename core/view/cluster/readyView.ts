import type { FinishedReady, OpenReady } from "../../broker/index.ts";
import { READY_STAGES } from "../../broker/io.ts";
import type { ReadyStage } from "../../broker/io.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import type { Entry, HardState, Message } from "../../raft/message.ts";
import type { Ready } from "../../raft/ready.ts";
import type { DiskWrite } from "../../sim/index.ts";
import { entryText, entryWord } from "../narration/commandText.ts";
import type { Commands } from "./commands.ts";
import { raftFacts, readyMessageText } from "./flightView.ts";
import type { Memo } from "../memo.ts";
import { nodeName } from "../narration/richText.ts";
import type {
  GateView,
  ReadyItemView,
  ReadyStageView,
  ReadyView,
  StageState,
  VoteView,
} from "../model/ready.ts";
import { hardStateText } from "../narration/recordText.ts";
import type { MemberProcess, MemberSource } from "./followedGroup.ts";

type Shown = OpenReady | FinishedReady;

/**
 * Builds the view of a node's open Ready, or else the last one that needed a sync. Later Readys without a
 * sync (mostly heartbeats) finish instantly and are only counted.
 */
export function readyView(
  process: MemberProcess,
  writes: readonly DiskWrite[],
  syncHistoryUs: readonly number[],
  commands: Commands,
  stages: Memo<readonly ReadyStageView[]>,
): ReadyView {
  const broker = process.state === "running" ? process.broker : null;
  const open = broker?.openReady ?? null;
  const last = broker?.lastReady ?? null;
  // A pre-vote needs no sync, but it is all that a pre-candidate does.
  const shown =
    open ?? (broker?.raft?.role === "preCandidate" ? last : (broker?.lastSyncedReady ?? last));
  const hardState = (process.broker ?? process.remains)?.storage?.initialState?.().hardState;
  const durableCommit = hardState?.commit ?? 0;
  const queued = open === null ? [] : (broker?.raft?.queuedMessages ?? []);
  const number = shown?.ready.number ?? 0;
  return {
    node: nodeName(process.node),
    number,
    open: open !== null,
    takenAtUs: shown === null ? 0 : process.clock.worldUs(shown.takenAtUs),
    mustSync: shown?.ready.mustSync ?? false,
    laterCount: open === null && last !== null ? last.ready.number - number : 0,
    stages:
      broker === null || shown === null
        ? idleStages(process)
        : stages.of(stageDependencies(shown, broker), () => stageViews(shown, broker, commands)),
    gate: shown === null ? null : gateView(shown, writes, process),
    syncHistoryUs,
    waitingEntries: broker === null ? 0 : waitingEntries(broker, open),
    waitingMessages: waitingMessages(queued),
    ...(queued.length > 0 && { waitingMessageCount: queued.length }),
    durableVote: hardState == null ? null : voteView(hardState),
    ...(durableCommit !== broker?.raft?.commit && { durableCommit }),
    interrupted: interruptedView(process, writes, commands, stages),
  };
}

const voteView = ({ term, vote }: HardState): VoteView => ({
  term,
  votedFor: vote === NO_NODE ? null : nodeName(nodeOfMember(vote)),
});

/** An item is `durable` if a restart would recover it. */
function interruptedView(
  process: MemberProcess,
  writes: readonly DiskWrite[],
  commands: Commands,
  stages: Memo<readonly ReadyStageView[]>,
): ReadyView["interrupted"] {
  const { interruptedReady: open, remains } = process;
  if (open == null || remains === null) return null;
  return {
    stages: stages.of([open, remains], () => stageViews(open, remains, commands)),
    gate: gateView(open, writes, process),
  };
}

/** A held Ready lets heartbeat responses pile up without limit. */
function waitingMessages(queued: readonly Message[]): ReadyItemView[] {
  const newest = new Map(queued.map((message) => [`${message.type} ${message.to}`, message]));
  return [...newest.values()].map(messageItem(true));
}

function idleStages({ state, broker }: MemberProcess): ReadyStageView[] {
  const emptyReason = state === "running" ? "nothing yet" : "the node is down";
  return READY_STAGES.map((name) => {
    const isHeld = state === "running" && (broker?.heldStages.has(name) ?? false);
    return { name, state: "idle", isHeld, items: [], emptyReason };
  });
}

/** Returns the index of the current stage, or the stage count if the Ready is finished. */
function currentStage(shown: Shown): number {
  if (!("stage" in shown)) return READY_STAGES.length;
  const { stage, isDurable } = shown;
  // Until the write is durable, the Ready is shown at "persist".
  return READY_STAGES.indexOf(stage === "sendAfter" && !isDurable ? "persist" : stage);
}

function stageState(position: number, at: number): StageState {
  if (at < position) return "done";
  if (at === position) return "here";
  return at === position + 1 ? "next" : "todo";
}

/** Lists the dependencies of the stage views. Each step replaces the Ready with a new object. */
function stageDependencies(shown: Shown, broker: MemberSource): readonly unknown[] {
  const { raft, heldStages } = broker;
  const areOnDisk = shown.ready.entries.map((entry) => isOnDisk(entry, broker));
  return [shown, heldStages, raft?.role, raft?.commit, ...areOnDisk];
}

const isOnDisk = ({ index, term }: Entry, { storage }: MemberSource): boolean =>
  storage?.term(index) === term;

function stageViews(shown: Shown, broker: MemberSource, commands: Commands): ReadyStageView[] {
  const { ready } = shown;
  const { entries, hardState, messages, persistedMessages, committedEntries } = ready;
  const position = currentStage(shown);
  const isOpen = position < READY_STAGES.length;
  const isPast = (name: ReadyStage): boolean => READY_STAGES.indexOf(name) < position;
  const stage = (
    name: ReadyStage,
    items: readonly ReadyItemView[],
    emptyReason: string,
  ): ReadyStageView => ({
    name,
    state: stageState(position, READY_STAGES.indexOf(name)),
    isHeld: broker.heldStages.has(name),
    items,
    emptyReason,
  });

  const written = snapshotItems(ready, isPast("persist") ? "saved" : "being saved");
  for (const entry of entries) {
    const command = commands.of(entry);
    written.push({
      ...NO_ITEM,
      id: `entry:${entry.index}`,
      kind: "entry",
      index: entry.index,
      term: entry.term,
      text: entryText(entry, command),
      ...(command?.kind === "records" && { isRecord: true, subject: command.names.at(-1) ?? "" }),
      detail: `${entry.data.length} B`,
      durable: isOnDisk(entry, broker),
    });
  }
  if (hardState !== null) {
    written.push({
      ...NO_ITEM,
      id: "hardState",
      kind: "hardState",
      index: hardState.commit,
      term: hardState.term,
      vote: voteView(hardState),
      text: hardStateText(hardState),
      durable: isPast("persist") && ready.mustSync,
    });
  }
  const applied = snapshotItems(ready, isPast("apply") ? "restored" : "to be restored");
  for (const entry of committedEntries) {
    const command = commands.of(entry);
    applied.push({
      ...NO_ITEM,
      id: `entry:${entry.index}`,
      kind: "command",
      index: entry.index,
      term: entry.term,
      text: entryText(entry, command),
      detail: entryWord(entry, command),
      durable: true,
    });
  }
  return [
    stage("send", messages.map(messageItem(!isPast("send"))), emptySend(broker)),
    stage("persist", written, "nothing to write"),
    stage(
      "sendAfter",
      persistedMessages.map(messageItem(!isPast("sendAfter"))),
      "no message depends on this write",
    ),
    stage("apply", applied, emptyApply(entries.at(-1)?.index, broker)),
    stage("advance", [], isOpen ? "after steps 3 and 4" : "done"),
  ];
}

const NO_ITEM = {
  flight: null,
  index: 0,
  term: 0,
  text: "",
  detail: "",
  durable: false,
  held: false,
} as const;

/** A snapshot from the leader is persisted first and then replaces the state. */
function snapshotItems({ snapshot }: Ready, detail: string): ReadyItemView[] {
  if (snapshot === null) return [];
  const { data, metadata } = snapshot;
  const { index, term } = metadata;
  const text = `up to entry ${index}, term ${term}, ${data.length} B`;
  return [{ ...NO_ITEM, id: "snapshot", kind: "snapshot", index, term, text, detail }];
}

function messageItem(held: boolean) {
  return (message: Message, at: number): ReadyItemView => {
    const { kind, answer, refused, caption } = raftFacts(message);
    return {
      ...NO_ITEM,
      id: `${message.type}:${nodeName(nodeOfMember(message.to))}:${at}`,
      kind: "message",
      flight: { kind, answer, refused, to: nodeName(nodeOfMember(message.to)), caption },
      index: message.entries.at(-1)?.index ?? message.index,
      term: message.term,
      text: readyMessageText(message),
      detail: held ? "held" : "sent",
      held,
    };
  };
}

function emptySend(broker: MemberSource): string {
  return broker.raft?.role === "leader"
    ? "nothing to send"
    : "nothing; only a leader sends before persisting";
}

function emptyApply(lastWritten: Index | undefined, broker: MemberSource): string {
  if (lastWritten !== undefined && lastWritten > (broker.raft?.commit ?? 0)) {
    return `nothing; ${lastWritten} is not committed yet`;
  }
  return "nothing new is committed";
}

/** Returns null if the Ready needs no sync. */
function gateView(
  shown: Shown,
  writes: readonly DiskWrite[],
  { clock }: MemberProcess,
): GateView | null {
  const { ready, write } = shown;
  if (!ready.mustSync) return null;
  if (write === null) {
    const takenAtUs = clock.worldUs(shown.takenAtUs);
    return { state: "none", startedAtUs: takenAtUs, endsAtUs: takenAtUs, bytes: 0 };
  }
  const { sizeBytes } = write;
  const startedAtUs = clock.worldUs(write.startedAtUs);
  if ("advancedAtUs" in shown) {
    const endsAtUs = clock.worldUs(shown.advancedAtUs);
    return { state: "durable", startedAtUs, endsAtUs, bytes: sizeBytes };
  }
  // The broker does not know when the write will finish.
  const inFlight = writes.findLast(({ operation }) => operation.id === write.operation);
  const endsAtUs = inFlight?.endsAtUs ?? startedAtUs;
  const state = shown.isDurable ? "durable" : "writing";
  return { state, startedAtUs, endsAtUs, bytes: sizeBytes };
}

/** Counts in-memory entries that have not been included in a Ready yet. */
function waitingEntries({ raft, storage }: MemberSource, open: OpenReady | null): number {
  if (raft === null || storage === null) return 0;
  const { entries, snapshot } = open?.ready ?? { entries: [], snapshot: null };
  const carried = entries.at(-1)?.index ?? snapshot?.metadata.index ?? storage.lastIndex();
  return Math.max(0, raft.lastIndex - carried);
}
