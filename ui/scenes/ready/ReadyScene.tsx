import { useMemo } from "react";
import type { ReactNode } from "react";
import type { NodeView } from "@chronik/core/view";
import { useView } from "../../pageContext.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { Drawing } from "../marks/Drawing.tsx";
import { Label, Span } from "../marks/Label.tsx";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import type { SceneProps } from "../scene.ts";
import { useSceneBox } from "../sceneBox.ts";
import { Aside, DenialReason, EntryNames } from "./Aside.tsx";
import { asideLines, recoveredSince } from "./asideLines.ts";
import { Barrier } from "./Barrier.tsx";
import { ChipMark } from "./ChipMark.tsx";
import { Destinations, NodeMark } from "./Destinations.tsx";
import { Parts } from "./Parts.tsx";
import { askingNodes, peersOf } from "./peers.ts";
import { placeChips } from "./placeChips.ts";
import { readyLayout, rightOf } from "./readyLayout.ts";
import type { Rect } from "./readyLayout.ts";
import { isDenial, isLeading, readyPicture } from "./readyPicture.ts";
import type { ReadyPicture } from "./readyPicture.ts";
import type { ReadySpec } from "./spec.ts";
import { Steps } from "./Steps.tsx";
import { Tray } from "./Tray.tsx";

/** One node's Ready loop: its five steps, the parts of its Ready, and where each part goes. */
export function ReadyScene({ spec, before, isAnswerHidden }: SceneProps<ReadySpec>): ReactNode {
  const box = useSceneBox();
  const name = useView((state) => spec.node ?? state.selectedNode);
  const ready = useView((state) => state.world?.readies[name]);
  const nodes = useView((state) => state.world?.nodes);
  const logs = useView((state) => state.world?.logs);
  // A string, because a selector must not return a new array.
  const asking = useView(({ world }) => (world === null ? "" : askingNodes(name, world).join()));
  const leader = useView(({ density }) => (density === "lab" ? "controller" : "leader"));
  const [node, log] = [nodes?.[name], logs?.[name]];
  const [early, , late] = ((ready?.interrupted ?? ready)?.stages ?? []).map(
    ({ items }) => items.length > 0,
  );
  const sendsEarly = early === true || (node?.role === "leader" && late !== true);
  const layout = useMemo(() => readyLayout(box, sendsEarly), [box, sendsEarly]);
  if (!ready || !nodes || !logs || !node || !log) return null;
  const picture = readyPicture(node, ready, log.lastIndex, leader);
  const isRouteHidden = isAnswerHidden && picture.fsync === "pending";
  const chips = placeChips({ picture, log, durableVote: ready.durableVote }, layout, box.small);
  const recovered = recoveredSince(before, node);
  const guardsMessages =
    !isRouteHidden &&
    picture.fsync !== "needless" &&
    picture.parts.persistedMessages.chips.length > 0;
  const isVoteTaken = isDenial(picture) && log.history?.vote?.refusal === "alreadyVoted";
  return (
    <Drawing label={`The Ready loop of ${name}`}>
      <Title
        node={node}
        picture={recovered === null ? picture : restarted(picture)}
        rect={layout.title}
      />
      <Steps node={name} steps={picture.steps} layout={layout} />
      <Parts isRouteHidden={isRouteHidden} picture={picture} layout={layout} />
      {isVoteTaken && picture.fsync === "needless" && layout.isWide && !sendsEarly ? (
        <DenialReason term={node.term} layout={layout} />
      ) : (
        <Barrier
          fsync={picture.fsync}
          guardsMessages={guardsMessages}
          gate={ready.gate}
          layout={layout}
        />
      )}
      <EntryNames picture={picture} log={log} layout={layout} />
      <Aside lines={asideLines(node, log, recovered)} rect={layout.aside} />
      <Destinations
        log={log}
        peers={peersOf(node, ready, { nodes, logs }, asking.split(","), leader)}
        layout={layout}
      />
      <Tray
        count={picture.waiting.length}
        isPanic={spec.showsPanic === true && picture.wouldPanic}
        layout={layout}
      />
      {chips.map((chip) => (
        <ChipMark key={chip.key} chip={chip} />
      ))}
    </Drawing>
  );
}

const restarted = (picture: ReadyPicture): ReadyPicture =>
  picture.status.length > 0
    ? picture
    : { ...picture, status: ["restarted after a crash", "restarted"] };

interface TitleProps {
  readonly node: NodeView;
  readonly picture: ReadyPicture;
  readonly rect: Rect;
}

function Title({ node, picture, rect }: TitleProps): ReactNode {
  const { small, text, large } = useSceneBox();
  const size = rect.width >= 40 * small ? large : text;
  const radius = 0.95 * small;
  const y = rect.y + 1.5 * small;
  const left = rect.x + 2 * radius + 0.8 * small;
  const start = `Inside ${node.name}`;
  const status = firstFitting(picture.status, rect.width * 0.4, text, { isStrong: true });
  const room = rightOf(rect) - left - textWidth(status, text, { isStrong: true }) - small;
  const roles = picture.role.map((role) => `${start}, ${role}`);
  const whole = firstFitting(roles, room, size) || start;
  // The shortest wording of a role leaves out the term.
  const showsTerm = node.membership !== "standalone" && roles.slice(0, -1).includes(whole);
  const showsCommit = status !== "" && isLeading(node);
  return (
    <>
      <Actionable
        of={`node:${node.name}`}
        label={[node.name, ...picture.role.slice(0, 1), ...picture.status.slice(0, 1)].join(", ")}
        {...rect}
        width={left - rect.x + textWidth(whole, size) + 4}
      >
        <NodeMark node={node} x={rect.x + radius + 3} y={y} radius={radius} />
        <Label
          x={left}
          y={y}
          size={size}
          tone="quiet"
          mark={showsTerm ? `term:${node.term}` : undefined}
        >
          Inside{" "}
          <Span tone="ink" isStrong>
            {node.name}
          </Span>
          {whole.slice(start.length)}
        </Label>
      </Actionable>
      <Label
        x={rightOf(rect)}
        y={y}
        anchor="end"
        tone={node.process === "running" ? "ink" : "bad"}
        mark={showsCommit ? "commit-index" : undefined}
        isStrong
      >
        {status}
      </Label>
    </>
  );
}
