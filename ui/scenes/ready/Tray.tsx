import type { ReactNode } from "react";
import { firstFitting, wrapped } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { Lines } from "./Lines.tsx";
import { TRAY_CAPTION } from "./placeChips.ts";
import { centerOf } from "./readyLayout.ts";
import type { ReadyLayout } from "./readyLayout.ts";

interface TrayProps {
  readonly count: number;
  readonly isPanic: boolean;
  readonly layout: ReadyLayout;
}

const ADVANCE = ["Tells Raft that this Ready is done.", "This Ready is done."];
const PANIC = "input before advance() made the raft-rs library crash";

/** The input that waits for the next Ready, below the Advance step. The chips are drawn on top. */
export function Tray({ count, isPanic, layout: { tray, isWide } }: TrayProps): ReactNode {
  const { small } = useSceneBox();
  const [x, y] = centerOf(tray);
  const quiet = { size: small, tone: "quiet" } as const;
  if (count === 0) {
    const lines = isWide
      ? wrapped(ADVANCE[0]!, tray.width - small, small)
      : [firstFitting(ADVANCE, tray.width, small)];
    return <Lines at={[x, isWide ? tray.y + 2.4 * small : y]} lines={lines} {...quiet} />;
  }
  const style = { size: small, tone: isPanic ? "bad" : "ink", isStrong: true } as const;
  const className = isPanic ? "ready-tray is-panic" : "ready-tray";
  if (!isWide) {
    const words = isPanic ? ["Bug: input", "mid-Ready"] : ["For the", "next Ready"];
    const lines = tray.height >= 2.4 * small ? words : [isPanic ? "The bug" : "Next Ready"];
    return (
      <g className="mark-appears">
        <rect className={className} {...tray} rx={8} />
        <Lines
          at={[tray.x + (TRAY_CAPTION.narrow / 2 + 0.3) * small, y]}
          lines={lines}
          {...style}
        />
      </g>
    );
  }
  const height = (TRAY_CAPTION.wide + Math.min(2, count) * 3.5 + 0.4) * small;
  const panic = wrapped(PANIC, tray.width, small);
  const below = tray.y + height;
  return (
    <g className="mark-appears">
      <rect className={className} {...tray} height={height} rx={10} />
      <Lines
        at={[x, tray.y + 2.4 * small]}
        lines={["New work", "waits for the", "next Ready"]}
        {...style}
        tone="ink"
      />
      {isPanic ? (
        <>
          <Lines at={[x, below + 1.2 * small]} lines={["The real bug:"]} {...style} />
          <Lines
            at={[x, below + (1.9 + 0.625 * panic.length) * small]}
            lines={panic}
            {...quiet}
            tone="bad"
          />
        </>
      ) : null}
    </g>
  );
}
