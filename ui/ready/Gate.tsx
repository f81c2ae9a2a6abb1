import { useRef } from "react";
import type { GateView, ReadyView } from "@chronik/core/view";
import { FsyncBar } from "../shared/glyph/FsyncBar.tsx";
import { useReadout } from "../shared/hooks/useMotion.ts";
import { useView } from "../pageContext.ts";
import { setText } from "../shared/setText.ts";
import { spanText } from "../shared/timeText.ts";
import { gateText } from "./gateText.ts";

interface GateProps {
  readonly ready: Pick<ReadyView, "node" | "gate" | "mustSync" | "stages">;
  /** If the user is holding the Ready at a stage before the write, that stage's title; otherwise null. */
  readonly heldBefore: string | null;
}

/** The disk write between Persist and Send after. The stages below it wait until it is durable. */
export function Gate({ ready, heldBefore }: GateProps) {
  const { node, gate, mustSync } = ready;
  const state = gate?.state ?? "none";
  // A hold does not stop a write that has already started.
  const waits = heldBefore !== null && state === "none";
  return (
    <div className={`gate ${state} ${mustSync ? "" : "needless"}`}>
      <FsyncBar
        startedAtUs={gate?.startedAtUs ?? 0}
        endsAtUs={gate?.endsAtUs ?? 0}
        state={state}
        height={12}
      />
      <div className="gate-label">
        {waits ? (
          <span className="strong ink cut-short">
            {mustSync ? "not started" : "nothing to sync"}: {node} is held before {heldBefore}
          </span>
        ) : (
          <>
            {gate === null || state === "none" ? (
              <span className="quiet">{mustSync ? "write not started" : "nothing to sync"}</span>
            ) : (
              <Progress node={node} gate={gate} mustSync={mustSync} />
            )}
            <span className="quiet cut-short">{gateText(ready)}</span>
          </>
        )}
      </div>
    </div>
  );
}

interface ProgressProps {
  readonly node: string;
  readonly gate: GateView;
  readonly mustSync: boolean;
}

function Progress({ node, gate, mustSync }: ProgressProps) {
  const hasLied = useView(({ world }) => world?.nodes[node]?.hasDiskLied ?? false);
  const text = useRef<HTMLSpanElement>(null);
  const total = spanText(gate.endsAtUs - gate.startedAtUs);
  useReadout((nowUs) => {
    const done = Math.max(0, Math.min(nowUs, gate.endsAtUs) - gate.startedAtUs);
    setText(
      text.current,
      gate.state === "durable" ? `in ${total}` : `${(done / 1000).toFixed(1)} of ${total}`,
    );
  });
  return (
    <span>
      <b>
        {gate.state === "durable"
          ? hasLied
            ? "reported"
            : "synced"
          : mustSync
            ? "fsync"
            : "write"}
      </b>{" "}
      <span ref={text} />
    </span>
  );
}
