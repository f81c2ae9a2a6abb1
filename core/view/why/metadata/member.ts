import { count, nodeName, nodeNoun, say } from "../../narration/richText.ts";
import { actionIn, commandEntry, deed, lastCommand, remedy, requestFor } from "../action.ts";
import {
  type Answer,
  answer,
  faultClause,
  type Finding,
  opening,
  sentenceOf,
  shown,
  tell,
} from "../answer.ts";
import { type Maybe, step } from "../diagram.ts";
import { dataLoss, explainDiskEvent } from "../disk.ts";
import type { EventOf, Past } from "../past.ts";

type Applied = EventOf<"commandApplied">;

/** A node's latest removal from the cluster. */
interface Removal {
  /** A clause such as "you wiped the disk on n1", with the commit of the removal. */
  readonly cause: Finding;
  /** Whether the node itself reported that its disk had lost data. */
  readonly isReported: boolean;
}

function lastRemoval(now: Past, node: number): Removal | null {
  const removal = lastCommand(now, (one) => one.kind === "removeNode" && one.node === node);
  if (removal === null) return null;
  const [n, isReported] = [nodeNoun(node), "isReplacing" in removal.event.command];
  const loss = now
    .before(removal)
    .faults.all.findLast(
      ({ kind, target }) => target === node && (kind === "replacedDisk" || kind === "lyingDisk"),
    );
  const cause = !isReported
    ? (requestFor(now, removal) ?? tell`an administrator asked to remove ${n}`)
    : loss
      ? faultClause(loss, say`${n} lost data that it had synced.`)
      : tell`${n}'s disk had lost data`;
  const entry = commandEntry(now, removal, say`It removed ${n} from the cluster.`, true);
  return { cause: shown(cause, entry), isReported };
}

/** Explains a consequence of a node's removal, which `last` describes. */
export function explainRemoval(now: Past, node: number, title: string, last: Finding): Answer {
  const removal = lastRemoval(now, node);
  if (removal === null) return answer("event", title, [last]);
  const report = removal.isReported
    ? say`, and ${nodeNoun(node)} reported the loss of its data`
    : "";
  return answer("event", title, [tell`${opening(removal.cause)}${report}`, last]);
}

/** Explains why a node is out of service: it has been removed, or else its disk has lost data. */
export function explainOutOfService(now: Past, out: EventOf<"outOfService">): Answer {
  const [{ node }, n, past] = [out, nodeNoun(out.node), now.before(out)];
  const last = lastCommand(
    past,
    (one) => (one.kind === "removeNode" || one.kind === "admitNode") && one.node === node,
  )?.event.command;
  if (last?.kind !== "removeNode" || last.isReplacing === true) return explainDiskEvent(now, out);
  const rule = tell`A removed node can rejoin only with an empty disk`;
  const refused = step(out, say`${n} went out of service.`, sentenceOf(rule), { tone: "bad" });
  const title = `Why did ${n.text} go out of service?`;
  return explainRemoval(past, node, title, shown(rule, remedy(past, [node], 0), refused));
}

/** Explains why a node emptied its own disk. */
export function explainWipe(now: Past, wiped: EventOf<"diskWiped">): Answer {
  const [{ node }, n] = [wiped, nodeNoun(wiped.node)];
  const why = say`A removed node can rejoin only with an empty disk.`;
  const last = tell`The cluster removed ${n}, and a removed node can rejoin only with an empty disk`;
  return explainRemoval(
    now.before(wiped),
    node,
    `Why was ${n.text}'s disk wiped?`,
    shown(last, step(wiped, say`${n}'s disk was wiped.`, why)),
  );
}

/** Why a node had to join the cluster: it was added, promoted or removed earlier. */
export function joinCause(past: Past, node: number): Maybe<Finding> {
  const removal = lastRemoval(past, node);
  if (removal !== null) return tell`It had to rejoin, because ${removal.cause}`;
  const promoted = past.last(
    "actionTaken",
    ({ event: { action } }) => action.kind === "promote" && action.node === node,
  );
  if (promoted !== null)
    return tell`It had stayed a learner until ${deed(past, promoted, nodeName(node))}`;
  const added = actionIn(past, past.first("processStarted", (one) => one.node === node)?.turn);
  return added && tell`It was new to the cluster: ${deed(past, added, nodeName(node))}`;
}

/** Explains why a node read its state from its disk. */
export function explainRecovery(now: Past, recovered: EventOf<"recovered">): Answer {
  const [{ node, event, turn }, n] = [recovered, nodeNoun(recovered.node)];
  const past = now.through(turn);
  const [crash, taken] = [past.faults.crashAt(recovered), actionIn(past, turn)];
  const started = taken ? opening(deed(past, taken, n.text)) : tell`${n} started`;
  const why = say`It found ${count(event.entryCount, "entry", "entries")}${event.cutBytes > 0 ? ", and truncated a torn tail" : ""}.`;
  const read = step(recovered, say`${n} read its log from its disk.`, why);
  const lost = crash && dataLoss(past, [node], crash.event.atUs);
  return answer(
    "event",
    `Why did ${n.text} recover from its disk?`,
    [
      tell`${started}, and a node that starts has only what its disk holds`,
      lost ??
        (crash && tell`The rest was lost when ${faultClause(crash, say`Its memory was lost.`)}`),
    ],
    read,
  );
}

/** Explains why the controller registered or unfenced a broker. */
export function explainReturn(now: Past, applied: Applied, node: number): Answer {
  const [past, n] = [now.before(applied), nodeNoun(node)];
  const isUnfenced = applied.event.command.kind === "unfenceBroker";
  const fence = lastCommand(past, (one) => one.kind === "fenceBroker" && one.node === node);
  const sinceId = isUnfenced ? fence?.id : (past.lastOn(node, "processStarted")?.id ?? 1) - 1;
  const done = remedy(past, [node, past.leader?.node ?? node], sinceId ?? Infinity);
  const effect = isUnfenced ? say`unfenced ${n}` : say`gave ${n} a new broker epoch`;
  return answer(
    "event",
    isUnfenced ? `Why is ${n.text} no longer fenced?` : `Why did ${n.text} register?`,
    [
      tell`A heartbeat from ${n} reached the controller${done ? tell` after ${done}` : ""}`,
      tell`The controller then ${effect} in ${commandEntry(now, applied, say`It ${effect}.`)}`,
    ],
  );
}
