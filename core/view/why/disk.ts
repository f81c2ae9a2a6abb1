import type { CausedEvent } from "../../sim/index.ts";
import {
  asSentence,
  firstSentenceOf,
  nodeList,
  nodeName,
  nodeNoun,
  type RichText,
  say,
  seconds,
} from "../narration/richText.ts";
import { type Answer, Ladder, paragraph, UNRECORDED, untraced } from "./answer.ts";
import type { Fault, NodeFaultKind } from "./faults.ts";
import { type EventOf, isKind, type Past } from "./past.ts";

interface DiskEffect {
  /** Completes "Why did n1…". */
  readonly question: string;
  readonly effect: string;
  readonly faults: readonly NodeFaultKind[];
}

const EFFECTS = {
  diskFull: {
    question: "'s disk run out of space",
    effect: "found no space for a write",
    faults: ["fullDisk"],
  },
  syncLied: {
    question: "'s disk lie",
    effect: "was told of an fsync that persisted nothing",
    faults: ["lyingDisk"],
  },
  syncFailed: {
    question: "'s fsync fail",
    effect: "got an error from an fsync",
    faults: ["failSync"],
  },
  writeTorn: {
    question: "'s write tear",
    effect: "lost power in the middle of a write",
    faults: ["tear", "down"],
  },
  damageFound: {
    question: " find corruption",
    effect: "could not read back what it had synced",
    faults: ["flipBit", "lyingDisk"],
  },
  outOfService: {
    question: " go out of service",
    effect: "found that its disk lacks data that it had reported",
    faults: ["replacedDisk", "lyingDisk"],
  },
} satisfies Record<string, DiskEffect>;

/** Traces the failure of a disk to the fault that was injected into it. */
export function explainDiskEvent(now: Past, one: EventOf<keyof typeof EFFECTS>): Answer {
  const { node, event, turn, atUs } = one;
  const { question, effect, faults } = EFFECTS[event.kind];
  const title = `Why did ${nodeName(node)}${question}?`;
  const [fault] = faults
    .flatMap((kind) => now.faults.onNode(node, [kind], 0, atUs) ?? [])
    .filter(({ event: cause }) => isKind(cause, "actionTaken"))
    .sort((a, b) => b.event.id - a.event.id);
  if (fault === undefined) return untraced(now, title);
  const [ladder, n] = [new Ladder(now), nodeNoun(node)];
  const detail = event.kind === "outOfService" ? say`${firstSentenceOf(event.reason)}` : [];
  const isStillOut = event.kind === "outOfService" && now.faultOn(node, "down")?.event === one;
  const obstacle = isStillOut ? now.lastOn(node, "outOfService")?.event.obstacle : undefined;
  ladder.event(one, say`${n} ${effect}.`, detail, { tone: "bad" });
  if (turn.write !== null) ladder.span("fsync", n.text, turn.write.startedAtUs, atUs, "write");
  return ladder.finish(
    "event",
    title,
    paragraph(
      say`At ${seconds(atUs)}, ${n} ${effect}${ladder.blame(fault, say`A disk fault shows only when the disk is next used.`)}.`,
      obstacle !== undefined && say`${obstacle}`,
    ),
  );
}

/** Draws and describes how these nodes have lost synced data since `sinceUs`. Empty if none has. */
export function drawDataLoss(
  ladder: Ladder,
  past: Past,
  nodes: readonly number[],
  sinceUs = 0,
): RichText {
  const lies = nodes.flatMap((node) => {
    const lieAt = ({ atUs }: CausedEvent): Fault | null =>
      past.faults.onNode(node, ["lyingDisk"], sinceUs, atUs);
    const crash = past.first(
      "powerLost",
      (one) =>
        one.node === node && one.atUs >= sinceUs && one.event.lostBytes > 0 && lieAt(one) !== null,
    );
    return crash === null ? [] : { node, lie: lieAt(crash), crash: past.faults.crashAt(crash) };
  });
  for (const { lie } of lies)
    ladder.blame(lie, say`Its fsyncs report success, but persist nothing.`);
  const liars = lies.map(({ node }) => node);
  const replacement = (node: number): Fault | null =>
    past.faults.all.findLast(
      (one) => one.kind === "replacedDisk" && one.target === node && one.event.atUs >= sinceUs,
    ) ?? null;
  return paragraph(
    liars.length > 0 &&
      say`The fsyncs on ${nodeList(liars)} lied: they reported success while the data was only in the page cache.`,
    ladder.blamedEach(
      liars,
      (node) => lies[liars.indexOf(node)]!.crash,
      (all) => say`${all} then lost that data`,
    ),
    ladder.blamedEach(
      nodes.filter(replacement),
      replacement,
      (all) => say`${all} lost synced data`,
    ),
  );
}

/** Explains a violated invariant by the faults that break the protocol's assumptions. */
export function explainViolation(past: Past, broken: EventOf<"ruleBroken">): Answer {
  const { rule, text, nodes = [] } = broken.event.violation;
  const ladder = new Ladder(past);
  const loss = drawDataLoss(ladder, past, past.nodes);
  const evidence = say`${asSentence(text)}`;
  ladder.event(broken, say`“${rule}” was violated.`, evidence, {
    tone: "bad",
    lane: nodeName(broken.node || (nodes[0] ?? 1)),
  });
  const cause =
    loss.length === 0 ? UNRECORDED : say`Replication assumes that synced data survives. ${loss}`;
  return ladder.finish("violation", `Why was “${rule}” violated?`, paragraph(evidence, cause));
}
