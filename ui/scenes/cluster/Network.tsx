import type { CutView, LinkView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { linkLane } from "../../shared/geometry/linkLane.ts";
import type { LinkLane } from "../../shared/geometry/linkLane.ts";
import type { Point } from "../../shared/geometry/ringLayout.ts";
import { Arrow } from "../marks/Arrow.tsx";
import { Label } from "../marks/Label.tsx";
import { firstFitting } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { wallsOf } from "./clusterLayout.ts";
import type { Area, ClusterLayout } from "./clusterLayout.ts";
import { isUp } from "./group.ts";
import type { Member } from "./group.ts";
import { deposerOf, voteOf } from "./memberWords.ts";
import type { Situation } from "./memberWords.ts";

interface NetworkProps {
  readonly members: readonly Member[];
  readonly layout: ClusterLayout;
  readonly situation: Situation;
  readonly cuts: readonly CutView[];
  readonly links: readonly LinkView[];
}

/** The links between the nodes, the network partitions, and an arrow for each vote. */
export function Network({ members, layout, situation, cuts, links }: NetworkProps): ReactNode {
  const { text } = useSceneBox();
  const { seats, outline, radius } = layout;
  const names = members.map(({ name }) => name);
  const votes = members.map((member) => voteOf(member, situation));
  const gapAt = (at: number, other: number): number => {
    const [dx, dy] = [seats[other]!.x - seats[at]!.x, seats[other]!.y - seats[at]!.y];
    const meetsCrown = members[at]!.role === "leader" && -dy > 1.7 * Math.abs(dx);
    return (meetsCrown ? 1.9 * radius : outline) + 6;
  };
  const laneOf = (from: number, to: number): LinkLane =>
    linkLane(seats[from]!, seats[to]!, gapAt(from, to), gapAt(to, from), 0);
  const link = (one: Member, other: Member, at: number, otherAt: number): ReactNode => {
    const pair = [one.name, other.name];
    const isCut = cuts.some(({ nodes }) => nodes.includes(one.name) !== nodes.includes(other.name));
    const hasVote = votes[at]?.candidate === other.name || votes[otherAt]?.candidate === one.name;
    if (hasVote || one.membership === "outside" || other.membership === "outside") return null;
    const isFaulty = links.some(({ from, to }) => pair.includes(from) && pair.includes(to));
    const look = isFaulty ? "is-faulty" : isCut || !isUp(one) || !isUp(other) ? "is-idle" : "";
    const { from, to } = laneOf(at, otherAt);
    return (
      <path
        key={pair.join()}
        className={`cluster-link ${look}`}
        d={`M${from.x} ${from.y}L${to.x} ${to.y}`}
      />
    );
  };
  return (
    <g aria-hidden="true">
      {members.map((one, at) =>
        members.map((other, otherAt) => (otherAt > at ? link(one, other, at, otherAt) : null)),
      )}
      {cuts.map(({ nodes }) =>
        wallsOf(
          seats,
          names.map((name) => nodes.includes(name)),
          2.2 * text,
        ).map(([from, to], at) => (
          <Wall key={`${nodes.join()} ${at}`} from={from} to={to} ring={layout.ring} />
        )),
      )}
      {members.map((member, at) => {
        const deposer = deposerOf(member, situation);
        if (deposer === null) return null;
        const { from, to } = laneOf(names.indexOf(deposer), at);
        const sign = from.x < to.x ? -1 : 1;
        return (
          <g key={member.name} className="mark-appears">
            <Arrow from={[from.x, from.y]} to={[to.x, to.y]} tone="bad" weight={3} />
            <Label
              x={(from.x + to.x) / 2 + sign * text}
              y={(from.y + to.y) / 2 - text}
              anchor={sign < 0 ? "end" : "start"}
              tone="bad"
              isStrong
            >
              term {member.term}
            </Label>
          </g>
        );
      })}
      {votes.map((vote, at) => {
        if (vote === null) return null;
        const { from, to } = laneOf(at, names.indexOf(vote.candidate));
        return (
          <g key={`${at} ${vote.candidate}`} className="mark-appears">
            <Arrow
              from={[from.x, from.y]}
              to={[to.x, to.y]}
              tone={vote.rejection === null ? "vote" : "bad"}
              look={vote.rejection !== null ? "broken" : vote.isPreVote ? "dotted" : "solid"}
              weight={3}
            />
          </g>
        );
      })}
    </g>
  );
}

/** A lower ring has no room between its labels, in multiples of the text size. */
const LABELED_FROM = 22;

/** The line of a network partition, labeled at its upper end. */
function Wall({ from, to, ring }: { from: Point; to: Point; ring: Area }): ReactNode {
  const { text } = useSceneBox();
  const end = from.y < to.y ? from : to;
  const isLeft = end.x < ring.width / 2;
  const room = ring.height < LABELED_FROM * text ? 0 : (isLeft ? end.x : ring.width - end.x) - text;
  return (
    <g className="mark-appears">
      <path className="cluster-wall" d={`M${from.x} ${from.y}L${to.x} ${to.y}`} />
      <Label
        x={end.x + (isLeft ? -0.6 : 0.6) * text}
        y={end.y}
        anchor={isLeft ? "end" : "start"}
        tone="bad"
      >
        {firstFitting(["network partition", "partition", ""], room, text)}
      </Label>
    </g>
  );
}
