import { dropOf, holdersOf } from "../../world/appendedBatch.ts";
import { isLostIn } from "../cluster/losses.ts";
import {
  nodeList,
  nodeName,
  nodeNoun,
  offsetRange,
  partitionNoun,
  say,
} from "../narration/richText.ts";
import {
  type Answer,
  answer,
  blamed,
  blamedAll,
  type Finding,
  forgotten,
  type Reasons,
  shown,
  stated,
  tell,
  untraced,
} from "./answer.ts";
import { arrow, hasStep, step } from "./diagram.ts";
import { dataLoss } from "./disk.ts";
import type { Fault } from "./faults.ts";
import { isAbout } from "./fetch.ts";
import { findPartition, leaderChange } from "./partition.ts";
import { type Appended, type EventOf, isKind, type Past } from "./past.ts";

/** The loss of an appended batch. */
export interface Loss {
  readonly appended: Appended;
  /** The replicas that ever had the batch. */
  readonly holders: readonly number[];
  /** The first of the latest leaders that lack the batch; null if every copy was destroyed before another took over. */
  readonly takeover: EventOf<"partitionLeaderChanged"> | null;
}

/** How a batch was lost. */
export function lossCause(now: Past, { appended, holders, takeover }: Loss, name: string): Reasons {
  if (takeover === null)
    return [
      dataLoss(now, holders, appended.atUs) ?? tell`The partition leader no longer has ${name}`,
    ];
  const { to, leaderEpoch, logEndOffset } = takeover.event;
  const [n, successor] = [nodeNoun(appended.node), nodeNoun(to)];
  const partition = findPartition(now, partitionNoun(appended.event).text);
  const led = partition?.leaderChanges.find(({ change }) => change.leaderEpoch === leaderEpoch);
  const rule = tell`Every replica follows the leader's log`;
  const why = say`Its log ended at offset ${logEndOffset}, and the other replicas follow it.`;
  const tookOver = stated(takeover, tell`${successor} took over without ${name}`, why, {
    tone: "bad",
  });
  const [change, choice] = partition && led ? leaderChange(now, partition, led) : [];
  const command = led?.applied.event.command;
  const isUnclean = command?.kind === "setPartitionLeader" && command.unclean;
  const then = now.before(takeover);
  const destroyed = holders.includes(to) && dataLoss(then, [to], appended.atUs);
  if (destroyed) {
    const cause = tell`${tookOver}, and every replica follows the leader's log`;
    return [shown(destroyed, change, cause), cause];
  }
  if (takeover.id < appended.id) {
    const stale = tell`${n} did not know yet that ${successor} had replaced it when it accepted ${name}`;
    const fault = now.faults.all.findLast(({ event }) => hasStep(change, event));
    return [shown(blamed(stale, fault), tookOver, change), rule];
  }
  // Had any of these been available, it would have led with the record.
  const faultOf = (node: number): Fault | null | undefined =>
    then.obstacle(to, node) ??
    then.faults.all.findLast(({ event, target }) => target === node && hasStep(change, event));
  const text = say`${successor} took over without it${isUnclean ? " in an unclean election" : ""}`;
  const cause = blamedAll(
    holders,
    faultOf,
    () => tell`Only ${nodeList(holders)} had ${name}, and ${{ ...tookOver, text }}`,
  );
  return [shown(cause, change), (isUnclean && choice) || rule];
}

export const withoutFollowers = (acks: 0 | 1, leader: number): Finding =>
  tell`With acks=${acks}, ${nodeNoun(leader)} did not wait for any follower`;

/** Explains why a replica truncated its log, or why a new leader lacks records, by the first batch that it affects. */
export function explainLostOffsets(
  now: Past,
  one: EventOf<"replicaTruncated" | "partitionLeaderChanged">,
): Answer {
  const { node, event } = one;
  const isTruncation = event.kind === "replicaTruncated";
  const offset = isTruncation ? event.toOffset : event.logEndOffset;
  const place = partitionNoun(event).text;
  const title = isTruncation
    ? `Why did ${nodeName(node)} truncate ${offsetRange(offset, event.fromOffset - 1)} of ${place}?`
    : `Why was offset ${offset} of ${place} lost?`;
  const past = now.through(one.turn);
  const loss = past
    .all(
      "recordsAppended",
      ({ event: batch }) => batch.asLeader && isAbout(batch, event) && batch.baseOffset === offset,
    )
    .flatMap((appended) => findLoss(past, appended) ?? [])
    .findLast((found) => found === "forgotten" || !isTruncation || found.holders.includes(node));
  if (loss === undefined) return untraced(now, title);
  if (loss === "forgotten") return forgotten(title);
  const what = say`${nodeNoun(loss.appended.node)} appended offset ${offset}.`;
  const why = say`The leader reported that their logs diverge at offset ${offset}.`;
  const [cause, rule] = lossCause(past, loss, `the record at offset ${offset}`);
  const acks = past.first(
    "produceAnswered",
    ({ id, node: by, event: own }) =>
      id > loss.appended.id &&
      by === loss.appended.node &&
      isAbout(own, event) &&
      own.baseOffset === offset,
  )?.event.acks;
  return answer(
    "lost",
    title,
    [cause, acks === 0 || acks === 1 ? withoutFollowers(acks, loss.appended.node) : rule],
    step(loss.appended, what, say`It acted as the partition leader.`),
    step(isTruncation && one, say`${nodeNoun(node)} truncated its log.`, why, { tone: "warn" }),
    arrow(isTruncation && one.turn.message),
  );
}

/** Looks up an appended batch in the ledger. Returns null if it is not lost. */
export function findLoss(past: Past, appended: Appended): Loss | "forgotten" | null {
  const [{ ledger }, { baseOffset }, nowId] = [past.world, appended.event, past.lastEventId];
  const batch = ledger.batchOf(appended.id, appended.event);
  if (batch === undefined) return "forgotten";
  // A later topic of the same name has other records.
  if ((ledger.logOf(appended.event)?.deleted?.id ?? Infinity) <= nowId) return null;
  /** The time at which each replica last got the batch. */
  const copies = new Map<number, number>(
    batch.copies.filter(({ id }) => id <= nowId).map(({ node, atUs }) => [node, atUs]),
  );
  const drop = dropOf(batch, nowId);
  const by = drop && past.event(drop.by.id);
  if (by === null) return "forgotten";
  const isTakeover =
    by && isKind(by, "partitionLeaderChanged") && by.event.leaderEpoch > batch.leaderEpoch;
  const isDestroyed = (node: number): boolean => {
    const sinceUs = copies.get(node) ?? 0;
    const crash = past.first("powerLost", (one) => one.node === node && one.atUs >= sinceUs);
    const lie = past.faults.onNode(node, ["lyingDisk"], sinceUs);
    const wipe = past.lastOn(
      node,
      "diskReplaced",
      (one) => one.atUs >= sinceUs && (one.event.backupAtUs ?? 0) < sinceUs,
    );
    return (
      wipe !== null || (crash?.event.keptBytes === 0 && lie !== null && lie.toUs >= crash.atUs)
    );
  };
  const isReported =
    past.last("ruleBroken") !== null &&
    isLostIn(past.world, {
      ...appended.event,
      offset: baseOffset,
    });
  if (drop === undefined && !isReported && !holdersOf(batch, nowId).every(isDestroyed)) return null;
  const holders = [...copies.keys()].sort((a, b) => a - b);
  return { appended, holders, takeover: isTakeover ? by : null };
}
