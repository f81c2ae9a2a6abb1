import { useRef } from "react";
import type { ReactNode } from "react";
import { DISK_FAULTS, DISK_FAULT_TABLE } from "@chronik/core/view";
import type { GateView, NodeView } from "@chronik/core/view";
import { useView } from "../../pageContext.ts";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { setText } from "../../shared/setText.ts";
import { spanText } from "../../shared/timeText.ts";
import { Fitting, Label, Line } from "../marks/Label.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { bottomOf, centerOf, rightOf } from "./readyLayout.ts";
import type { Rect } from "./readyLayout.ts";
import type { Fsync, ReadyPicture } from "./readyPicture.ts";

interface BarrierProps {
  readonly node: NodeView;
  readonly picture: ReadyPicture;
  readonly gate: GateView | null;
  readonly rect: Rect;
}

const TEXTS: Readonly<Record<Fsync, readonly string[]>> = {
  needless: ["no fsync needed"],
  pending: ["fsync not started"],
  running: ["fsync in progress", "fsync"],
  done: ["fsync done"],
  interrupted: ["fsync never finished"],
};

/** The width of the countdown, in multiples of the text size. */
const COUNTDOWN_EM = 6;

/** The fsync. It also lies across the way of the messages that depend on it. */
export function Barrier({ node, picture: { fsync, isLab }, gate, rect }: BarrierProps): ReactNode {
  const { small, text, large } = useSceneBox();
  const [x, y] = centerOf(rect);
  const size = rect.height >= 2.4 * small ? large : text;
  const isTimed = fsync === "running" && gate?.state === "writing";
  const outcome = `fsync ${node.hasDiskLied ? "reported as done" : "done"}`;
  const detailed =
    isLab && fsync === "done" && gate?.state === "durable"
      ? [`${outcome} in ${spanText(gate.endsAtUs - gate.startedAtUs)}`, outcome]
      : [];
  return (
    <g className={`ready-barrier is-${fsync}`} data-mark="fsync">
      <rect className="mark-body" {...rect} rx={5} />
      <Label
        x={isTimed ? rect.x + small * 0.7 : x}
        y={isTimed ? y - 2 : y}
        anchor={isTimed ? "start" : "middle"}
        width={rect.width - 1.4 * small - (isTimed ? COUNTDOWN_EM * text : 0)}
        size={size}
        isStrong={fsync !== "needless" && fsync !== "pending"}
      >
        <Fitting texts={[...detailed, ...TEXTS[fsync]]} />
      </Label>
      {isTimed ? <Countdown gate={gate} rect={rect} /> : null}
    </g>
  );
}

function Countdown({ gate, rect }: { readonly gate: GateView; readonly rect: Rect }): ReactNode {
  const { small } = useSceneBox();
  const bar = useRef<SVGRectElement>(null);
  const left = useRef<HTMLSpanElement>(null);
  useReadout((nowUs) => {
    const totalUs = Math.max(1, gate.endsAtUs - gate.startedAtUs);
    const leftUs = Math.max(0, Math.min(totalUs, gate.endsAtUs - nowUs));
    bar.current?.setAttribute("width", String((rect.width - 8) * (1 - leftUs / totalUs)));
    setText(left.current, `${Math.ceil(leftUs / 1_000)} ms left`);
  });
  return (
    <>
      <rect
        ref={bar}
        fill="currentColor"
        x={rect.x + 4}
        y={bottomOf(rect) - 5}
        height={3}
        rx={1.5}
      />
      <Label x={rightOf(rect) - small * 0.7} y={centerOf(rect)[1] - 2} anchor="end">
        <span ref={left} />
      </Label>
    </>
  );
}

interface DiskFaultsProps {
  readonly node: string;
  readonly barrier: Rect;
  /** A leader's messages pass the barrier on its left. */
  readonly isRight: boolean;
}

/** Names the disk's faults beside the barrier. */
export function DiskFaults({ node, barrier, isRight }: DiskFaultsProps): ReactNode {
  const { small } = useSceneBox();
  const faults = useView(({ world }) => world?.diskFaults[node]);
  const names = [
    ...DISK_FAULTS.filter((fault) => faults?.[fault]).map((one) => DISK_FAULT_TABLE[one].title),
    ...(faults?.tear ? ["Write will tear"] : []),
    ...(faults?.failSync ? ["fsync will fail"] : []),
  ];
  return (
    <Label
      x={isRight ? rightOf(barrier) + small : barrier.x - small}
      y={centerOf(barrier)[1] - 0.65 * small}
      anchor={isRight ? "start" : "end"}
      edge="top"
      size={small}
      tone="warn"
      isStrong
    >
      {names.map((name) => (
        <Line key={name}>{name}</Line>
      ))}
    </Label>
  );
}
