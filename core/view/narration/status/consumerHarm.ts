/** Reports what the applications behind consumer groups suffer, from the ledger. */
import type { GroupHistory } from "../../../world/consumption/groupHistory.ts";
import type { Harm } from "../../../world/consumption/lane.ts";
import { count, offsetRange, partitionNoun, say } from "../richText.ts";
import type { RecordHarm } from "./results.ts";

/** These results have no event, and so take ids that none has. */
const [POISON_ID, SKIP_ID, REPEAT_ID] = [-3, -4, -5];

/** A reference omits the colons of a group's name. */
export const subjectOf = (fact: string, { name }: GroupHistory): string =>
  `${fact}:${name.replaceAll(":", "")}`;

/** The harm of each kind since a time, worst first. Of several groups, the first one counts, so that they do not take turns. */
export function consumerHarms(groups: readonly GroupHistory[], sinceUs: number): RecordHarm[] {
  const known = groups.filter(({ isWorkKnown }) => isWorkKnown);
  return [poisoned, skipped, repeated].flatMap((harmOf) =>
    known
      .flatMap((group) => harmOf(group) ?? [])
      .filter(({ atUs }) => atUs >= sinceUs)
      .slice(0, 1),
  );
}

function poisoned(group: GroupHistory): RecordHarm | null {
  const lane = group.current.find(({ poison }) => poison !== null && poison.crashCount > 1);
  if (lane === undefined || group.running.size === 0) return null;
  const { offset, crashCount, atUs } = lane.poison!;
  return {
    eventId: POISON_ID,
    key: "poison",
    atUs,
    rank: "duplicate",
    isFirm: true,
    what: say`A poison record keeps crashing the consumers of group ${group.name}.`,
    why: say`Offset ${offset} of ${partitionNoun(lane.log)} has crashed its reader ${crashCount} times, and blocks the records after it.`,
    subject: subjectOf("poison", group),
  };
}

function skipped(group: GroupHistory): RecordHarm | null {
  const [harm, { skippedCount }] = [group.lastHarm("skip"), group];
  if (harm === undefined || skippedCount === 0) return null;
  return {
    eventId: SKIP_ID,
    key: "skip",
    atUs: harm.atUs,
    rank: "disaster",
    isFirm: true,
    what: say`Group ${group.name} never processed ${count(skippedCount, "record", "records")}.`,
    why: say`It passed ${offsetRange(harm.offsets[0], harm.offsets[1] - 1)} of ${partitionNoun(harm.log)}${harm.cause === null ? "" : (SKIP_REASONS[harm.cause.kind] ?? ", because the commit came before the work")}.`,
    subject: subjectOf("skips", group),
  };
}

const SKIP_REASONS: Partial<Record<NonNullable<Harm["cause"]>["kind"], string>> = {
  deleted: ", because its position had been deleted from the log",
  noOffset: ", because it had no commit and auto.offset.reset is latest",
  reset: ", because its offsets were reset",
  givenUp: ", which is a poison record",
};

function repeated(group: GroupHistory): RecordHarm | null {
  const harm = group.lastHarm("repeat");
  if (harm === undefined) return null;
  const records = (number: number): string => count(number, "record", "records");
  const common = {
    eventId: REPEAT_ID,
    key: "repeat",
    atUs: harm.atUs,
    rank: "duplicate",
    isFirm: true,
    subject: subjectOf("repeats", group),
  } as const;
  const { circlingCount, repeatedCount } = group;
  if (circlingCount > 0)
    return {
      ...common,
      what: say`Group ${group.name} keeps processing the same ${records(circlingCount)}.`,
      why: say`A member that misses its poll deadline cannot commit, so the next poll starts at the old offset.`,
    };
  const hasThird = [...group.lanes.values()].some((lane) => lane.hasThird);
  return {
    ...common,
    what: say`Group ${group.name} processed ${records(repeatedCount)} ${hasThird ? "more than once" : "twice"}.`,
    why:
      harm.cause?.kind === "reset"
        ? say`Its offsets were reset to records that it had processed.`
        : harm.successor !== undefined
          ? say`A member that has lost a partition still finishes its poll, while the next reader starts at the last commit.`
          : say`A partition's next reader starts at the last commit, and repeats the work that came after it.`,
  };
}
