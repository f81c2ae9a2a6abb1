import type { RaftView, WorldView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { isPlaying } from "../../shared/isPlaying.ts";
import { Drawing } from "../marks/Drawing.tsx";
import type { SceneProps } from "../scene.ts";
import { useSceneBox } from "../sceneBox.ts";
import { Cards } from "./Cards.tsx";
import { Client } from "./Client.tsx";
import { clusterLayout } from "./clusterLayout.ts";
import {
  ballotsOf,
  isUp,
  isVoter,
  majorityOf,
  membersOf,
  raceOf,
  removalOf,
  tenths,
  withoutStaleLeaders,
} from "./group.ts";
import type { Member, Race } from "./group.ts";
import { Heading } from "./Heading.tsx";
import type { End } from "./lanes.ts";
import { Majorities } from "./election/Majorities.tsx";
import { MemberNode } from "./MemberNode.tsx";
import { deposerOf, sentVoteOf } from "./memberWords.ts";
import type { Situation } from "./memberWords.ts";
import { Messages } from "./Messages.tsx";
import { HealableCuts, LabeledCuts, Links } from "./Network.tsx";
import { RingRound } from "./RingRound.tsx";
import type { ClusterDetail, ClusterSpec } from "./spec.ts";
import {
  copyTallies,
  majorityTallies,
  memberTallies,
  overlapTallies,
  removalTally,
  voteTally,
} from "./election/tallies.ts";
import { Votes } from "./election/Votes.tsx";
import { isRecording } from "../../route.ts";

const DETAILS: readonly ClusterDetail[] = ["timers", "votes"];
const NO_RACE: Race = { runners: [], winners: [] };
const NO_LOGS: WorldView["logs"] = {};

/** A lesson's ring: one Raft group with its terms, election timers, votes and members. */
export function ClusterScene({
  spec,
  before,
  earlier,
  isAnswerHidden,
}: SceneProps<ClusterSpec>): ReactNode {
  const box = useSceneBox();
  const { store } = usePage();
  const nodes = useView(({ world }) => world?.nodes);
  const raft = useView(({ world }) => world?.raft);
  const network = useView(({ world }) => world?.network);
  const hasTopics = useView(({ world }) => (world?.partitionNames.length ?? 0) > 0);
  const { show = DETAILS } = spec;
  const readsLogs = show.includes("members") || spec.group !== undefined;
  const logs = useView(({ world }) => (readsLogs ? world?.logs : null) ?? NO_LOGS);
  const cut = useView(({ world }) => world?.cuts[0]?.nodes);
  const isRecorded = useView(isRecording);
  const phase = useView(({ lesson }) => lesson?.phase);
  const plays = useView(isPlaying);
  const isMoving = useView(({ playback }) => playback.isMoving === true);
  const isCommitted = useView(({ world }) => world?.summary.commit === world?.summary.lastIndex);
  const members = nodes === undefined ? [] : membersOf({ nodes, logs });
  const group = raft?.followed ?? null;
  if (raft === undefined || network === undefined) return null;

  const hasDisks = group !== null && spec.group !== undefined;
  const layout = clusterLayout(box, {
    nodeCount: members.length,
    hasDisks,
    rowCount: hasDisks && !show.includes("overlap") ? 1 : show.includes("majorities") ? 3 : 2,
  });
  const old = before === null ? [] : membersOf(before);
  const nowUs = store.getState().world?.nowUs ?? 0;
  const isManual = group?.isManual === true;
  // Manual mode has no earlier state, so an election is news until its leader commits or its term has passed.
  const current = isManual ? withoutStaleLeaders(members) : members;
  const isElectionOld = isManual && isCommitted;
  const ballots = show.includes("votes") ? ballotsOf(current, isElectionOld ? current : old) : [];
  // An exercise needs the running timers.
  const race = show.includes("timers")
    ? raceOf(members, phase === "exercise" ? [] : old, nowUs)
    : NO_RACE;
  const removal = removalOf(members, logs);

  // Below a question, the nodes show their timers instead of their earlier votes.
  const isVoting = isMoving && members.every(({ timer }) => timer === null);
  const situation: Situation = {
    ballots: isManual && isAnswerHidden && !isVoting ? [] : ballots,
    race,
    rejections: raft.rejections,
    deposed: raft.deposed,
    before: old,
    logs,
    removal,
    // Raft's own settings are explained in Raft's terms.
    isController: group === null && hasTopics && !show.includes("pre-vote"),
  };
  const then = show.includes("overlap") && !isAnswerHidden ? earlier[0]?.world : undefined;
  const majorities = then === undefined ? [] : overlapTallies(membersOf(then), members);
  const tallies = [
    ...majorities,
    ...(show.includes("members") || (spec.show === undefined && !members.every(isVoter))
      ? memberTallies(members, old)
      : []),
    // The last one shows why promoting a single learner is safe.
    ...(show.includes("majorities")
      ? majorityTallies(members, cut ?? []).slice(0, isAnswerHidden ? 2 : 3)
      : []),
    ...(removal === null ? [] : [removalTally(removal, members)]),
    ...(show.includes("copies") && !isAnswerHidden ? copyTallies(members) : []),
    ...ballots.map((ballot) => voteTally(ballot, members)),
  ];
  const roundTripUs = show.includes("round-trip")
    ? network.latencyMinUs + network.latencyMaxUs
    : null;
  const client: End = {
    x: 2.8 * box.text + 4,
    y: layout.ring.y + 5.4 * box.text,
    gap: 2.4 * box.text,
  };
  const names = members.map(({ name }) => name);
  const leaders = members.filter(({ role }) => role === "leader").map(({ name }) => name);
  // A vote's arrow takes the place of its link.
  const isLinked = (...pair: readonly string[]): boolean =>
    members
      .filter(({ name }) => pair.includes(name))
      .every(
        (one) =>
          one.membership !== "outside" &&
          !pair.includes(deposerOf(one, situation) ?? "") &&
          !pair.includes(sentVoteOf(one, situation)?.candidate ?? ""),
      );
  const ends = Object.fromEntries([
    ...names.map((name, at): [string, End] => [name, layout.seats[at]!]),
    ...(hasDisks ? [["c1", client] as [string, End]] : []),
  ]);
  const drawing = (
    <Drawing label="Nodes and messages">
      <Heading
        members={current}
        situation={{ ...situation, ballots }}
        settings={
          isAnswerHidden && show.includes("members")
            ? []
            : settingsOf(show, members, raft, roundTripUs)
        }
      />
      <Majorities layout={layout} names={names} tallies={majorities} />
      <Links layout={layout} names={names} leaders={leaders} isDrawn={isLinked} hasWalls />
      {/* A search can cut the ring anywhere, including where the label has no room. */}
      {isRecorded ? (
        <HealableCuts layout={layout} names={names} canHeal={false} />
      ) : (
        <LabeledCuts layout={layout} names={names} />
      )}
      <Votes members={members} layout={layout} situation={situation} />
      {members.map((member, at) => (
        <MemberNode
          key={member.name}
          member={member}
          seat={layout.seats[at]!}
          layout={layout}
          situation={situation}
          showsTimer={show.includes("timers") && race.winners.length === 0}
        />
      ))}
      {!hasDisks ? null : (
        <Client
          partition={group.partition}
          at={client}
          sinceUs={before?.nowUs ?? 0}
          nodes={Object.fromEntries(members.filter(isUp).map(({ name }) => [name, ends[name]!]))}
          width={layout.ring.width / 2 - layout.outline - 8}
        />
      )}
      <Cards panel={layout.panel} race={race} roundTripUs={roundTripUs} tallies={tallies} />
      {isManual ? null : (
        <Messages
          members={members}
          group={group?.group ?? undefined}
          ends={ends}
          isOnlyNamed={before !== null && !plays}
        />
      )}
    </Drawing>
  );
  if (!isManual) return drawing;
  return (
    <div>
      {drawing}
      <RingRound layout={layout} names={names} />
    </div>
  );
}

function settingsOf(
  show: readonly ClusterDetail[],
  members: readonly Member[],
  { preVote, checkQuorum, timeoutMinUs, timeoutMaxUs }: RaftView,
  roundTripUs: number | null,
): readonly string[] {
  if (show.includes("pre-vote")) {
    const setting = preVote ? "Pre-vote on" : "Pre-vote off";
    if (!show.includes("check-quorum")) return [setting];
    const on = [...(preVote ? ["Pre-vote"] : []), ...(checkQuorum ? ["CheckQuorum"] : [])];
    const short = on.length === 1 ? `${on[0]} on` : preVote ? "Both on" : "Both off";
    return [`${setting}, CheckQuorum ${checkQuorum ? "on" : "off"}`, short];
  }
  if (show.includes("members")) {
    const spare = members.filter(isVoter).filter(isUp).length - majorityOf(members);
    if (spare < 0) return ["No majority"];
    const failures = spare === 1 ? "1 failure" : `${spare} failures`;
    return [`Can survive ${failures}`, `Survives ${failures}`];
  }
  if (roundTripUs === null) return [];
  const roundTrip = `Round trip ${tenths(roundTripUs)}`;
  const range = `${tenths(timeoutMinUs, "")}–${tenths(timeoutMaxUs)}`;
  return [`${roundTrip}, timeouts ${range}`, roundTrip];
}
