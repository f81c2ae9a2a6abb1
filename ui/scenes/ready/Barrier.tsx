import { useRef } from "react";
import type { ReactNode } from "react";
import type { GateView } from "@chronik/core/view";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { setText } from "../../shared/setText.ts";
import { Label } from "../marks/Label.tsx";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { bottomOf, centerOf, rightOf } from "./readyLayout.ts";
import type { ReadyLayout, Rect } from "./readyLayout.ts";
import type { Fsync } from "./readyPicture.ts";

interface BarrierProps {
  readonly fsync: Fsync;
  /** Whether messages depend on this fsync. */
  readonly guardsMessages: boolean;
  readonly gate: GateView | null;
  readonly layout: ReadyLayout;
}

const TEXTS: Readonly<Record<Fsync, readonly string[]>> = {
  needless: ["no fsync needed"],
  pending: ["fsync not started"],
  running: ["fsync in progress", "fsync"],
  done: ["fsync done"],
  interrupted: ["fsync never finished"],
};

/** The fsync. It also lies across the way of the messages that depend on it. */
export function Barrier({ fsync, guardsMessages, gate, layout }: BarrierProps): ReactNode {
  const { small, text, large } = useSceneBox();
  const rect = guardsMessages ? layout.barrier : layout.openBarrier;
  const [x, y] = centerOf(rect);
  const size = rect.height >= 2.4 * small ? large : text;
  const timed = fsync === "running" && gate?.state === "writing" ? gate : null;
  const room = rect.width - 2 * small - (timed === null ? 0 : textWidth("000 ms left", text));
  return (
    <g className={`ready-barrier is-${fsync}`} data-mark="fsync">
      <rect className="mark-body" {...rect} rx={5} />
      <Label
        x={timed === null ? x : rect.x + small * 0.7}
        y={timed === null ? y : y - 2}
        anchor={timed === null ? "middle" : "start"}
        size={size}
        isStrong={fsync !== "needless" && fsync !== "pending"}
      >
        {firstFitting(TEXTS[fsync], room, size, { isStrong: true })}
      </Label>
      {timed === null ? null : <Countdown gate={timed} rect={rect} />}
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
