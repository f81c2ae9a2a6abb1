import { majorityOf as majorityOfCount } from "@chronik/core/view/parts";
import { ballotsOf, isUp, isVoter, majorityOf } from "../group.ts";
import type { Ballot, Member, Removal } from "../group.ts";

/** A count of voters against the majority. */
export interface Tally {
  /** For example "n3 elected". */
  readonly title: string;
  /** From the longest wording to the shortest. */
  readonly counts: readonly string[];
  /** One per voter; those that count come first. */
  readonly slots: readonly Slot[];
  /** Null for the learners, which have no majority. */
  readonly majority: number | null;
  /** The majority when the step opened, if it has changed since. */
  readonly was: number | null;
}

export interface Slot {
  /** "" for a vote that has not arrived. */
  readonly name: string;
  readonly look: "vote" | "pre-vote" | "up" | "record" | "learner" | "missing" | "none";
}

const slotsOf = (names: readonly string[], look: Slot["look"]): readonly Slot[] =>
  names.map((name) => ({ name, look }));

const namesOf = (members: readonly Member[]): readonly string[] => members.map(({ name }) => name);

export function voteTally(ballot: Ballot, members: readonly Member[]): Tally {
  const { candidate, term, state, granted, rejected } = ballot;
  const count = members.filter(isVoter).length;
  const open = Math.max(0, count - granted.length - rejected.length);
  const share = `${granted.length} of ${count}`;
  const votes = `${share} ${state === "preVote" ? "pre-votes" : "votes"}`;
  return {
    title: state === "elected" ? `${candidate} won` : candidate,
    counts: [...(state === "preVote" ? [] : [`${votes} in term ${term}`]), votes, share],
    slots: [
      ...slotsOf(granted, state === "preVote" ? "pre-vote" : "vote"),
      ...slotsOf(Array<string>(open).fill(""), "none"),
      ...slotsOf(rejected, "missing"),
    ],
    majority: majorityOf(members),
    was: null,
  };
}

/** The disks that have the newest record; empty if there is no record. */
export function copyTallies(members: readonly Member[]): readonly Tally[] {
  const newest = members
    .flatMap(({ records }) => records)
    .toSorted((one, other) => one.index - other.index)
    .at(-1);
  if (newest === undefined) return [];
  const holders = members.filter(({ records }) =>
    records.some(
      ({ index, key, isDurable }) => isDurable && index === newest.index && key === newest.key,
    ),
  );
  const share = `${holders.length} of ${members.length}`;
  const open = Array<string>(members.length - holders.length).fill("");
  return [
    {
      title: `Record ${newest.key.slice(0, 1)}`,
      counts: [`on ${share} disks`, `${share} disks`, share],
      slots: [...slotsOf(namesOf(holders), "record"), ...slotsOf(open, "none")],
      majority: majorityOf(members),
      was: null,
    },
  ];
}

/** The majority that stored the newest record in `then`, and the one that elected the leader of `members`. */
export function overlapTallies(
  then: readonly Member[],
  members: readonly Member[],
): readonly Tally[] {
  return [
    ...copyTallies(then).map((tally) => ({ ...tally, counts: ["when acknowledged", "at first"] })),
    ...ballotsOf(members).map((ballot) => voteTally(ballot, members)),
  ];
}

export function removalTally({ node, holders }: Removal, members: readonly Member[]): Tally {
  const open = Array<string>(members.filter(isVoter).length - holders.length).fill("");
  return {
    title: `Remove ${node}`,
    counts: ["not committed", "pending"],
    slots: [...slotsOf(holders, "up"), ...slotsOf(open, "none")],
    majority: majorityOf(members),
    was: null,
  };
}

/**
 * The side of a network partition that has no learners, against today's majority. Then the other side, against the
 * majority that it would need with all of its learners as voters, and with only one of them.
 */
export function majorityTallies(
  members: readonly Member[],
  cut: readonly string[],
): readonly Tally[] {
  const voters = members.filter(isVoter);
  const learners = members.filter(({ membership }) => membership === "learner");
  const isWithLearners = ({ name }: Member): boolean =>
    learners.every((learner) => cut.includes(learner.name) === cut.includes(name));
  const tally = (side: readonly Member[], added: readonly Member[]): Tally => {
    const count = voters.length + added.length;
    const present = side.length + added.length;
    return {
      title: `${added.length === 0 ? "With" : "If"} ${count} voters`,
      counts: [`${present} of ${count}`],
      slots: [
        ...slotsOf(namesOf(side), "up"),
        ...slotsOf(namesOf(added), "learner"),
        ...slotsOf(Array<string>(count - present).fill(""), "none"),
      ],
      majority: majorityOfCount(count),
      was: null,
    };
  };
  if (learners.length < 2 || cut.length === 0) return [];
  const near = voters.filter(isWithLearners);
  const far = voters.filter((one) => !isWithLearners(one));
  return [tally(far, []), tally(near, learners), tally(near, learners.slice(0, 1))];
}

export function memberTallies(
  members: readonly Member[],
  before: readonly Member[],
): readonly Tally[] {
  const voters = members.filter(isVoter);
  const learners = members.filter(({ membership }) => membership === "learner");
  const up = voters.filter(isUp);
  const majority = majorityOf(members);
  const was = before.length === 0 ? majority : majorityOf(before);
  const share = `${up.length} of ${voters.length}`;
  const ofVoters: Tally = {
    title: "Voters",
    counts: [`${share} running`, `${share} up`],
    slots: [
      ...slotsOf(namesOf(up), "up"),
      ...slotsOf(namesOf(voters.filter((one) => !isUp(one))), "missing"),
    ],
    majority,
    was: was === majority ? null : was,
  };
  if (learners.length === 0) return [ofVoters];
  const slots = slotsOf(namesOf(learners), "learner");
  return [
    ofVoters,
    { title: "Learners", counts: ["do not vote", "no vote"], slots, majority: null, was: null },
  ];
}
