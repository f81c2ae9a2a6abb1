import { READY_STAGE_TITLES } from "@chronik/core/view";
import type { ReadyView } from "@chronik/core/view";
import { countText } from "../shared/countText.ts";
import { NodePill } from "../shared/glyph/NodePill.tsx";
import { Word } from "../shared/glyph/Word.tsx";
import { useView } from "../pageContext.ts";
import type { PanelProps } from "../panels/panels.ts";
import { formatSeconds } from "../shared/timeText.ts";
import { Gate } from "./Gate.tsx";
import { HeldStageActions } from "./HeldStageActions.tsx";
import { PeerProgress } from "./PeerProgress.tsx";
import { ReadyStage, stageLines } from "./ReadyStage.tsx";
import { SyncHistory } from "./SyncHistory.tsx";

/** The selected node's latest Ready, stage by stage. */
export function ReadyPanel({ head }: PanelProps) {
  const node = useView((state) => state.selectedNode);
  const ready = useView((state) => state.world?.readies[state.selectedNode] ?? null);
  const running = useView((state) => state.world?.nodes[state.selectedNode]?.process === "running");
  const isAlone = useView(
    (state) => state.world?.nodes[state.selectedNode]?.membership === "standalone",
  );
  const canHold = useView((state) => state.realBrokers == null) && running && !isAlone;
  const text = isAlone ? "not used" : headline(ready, running);
  return (
    <section
      className="ready"
      aria-label="Ready"
      {...(ready === null ? {} : { "data-ref": `batch:${node}:${ready.number}` })}
    >
      <div className="panel-head">
        {head}
        <NodePill node={node} />
        <span className="small quiet end cut-short" title={text}>
          {text}
        </span>
      </div>
      {running && !isAlone ? (
        <p className="about small quiet">
          <Word of="Ready">Ready</Word> {ready?.number}: a batch of work from Raft, done in five
          steps. {canHold ? <span className="hint">Click a number to hold.</span> : null}
        </p>
      ) : null}
      {isAlone ? (
        <p className="quiet gone">
          {node} runs without Raft: a write is committed once it is on its own disk.
        </p>
      ) : null}
      {running || isAlone || ready === null ? null : (
        <p className="quiet gone">
          {node} is not running. Its Ready was lost with its memory, and a restart recovers only
          what is on disk. The Disk panel shows what that is.
        </p>
      )}
      {ready === null || !running || isAlone ? null : <Stages ready={ready} />}
    </section>
  );
}

/** With this many lines, the fsync history no longer fits. */
const FULL_LINES = 8;

function Stages({ ready }: { ready: ReadyView }) {
  const lines = ready.stages.reduce((sum, stage) => sum + stageLines(stage), 0);
  const before = ready.stages.slice(0, 2);
  const after = ready.stages.slice(2);
  const heldStage = ready.stages.find(({ isHeld, state }) => isHeld && state === "here");
  const heldBefore =
    heldStage !== undefined && before.includes(heldStage)
      ? READY_STAGE_TITLES[heldStage.name]
      : null;
  return (
    <>
      <ol className="stages">
        {before.map((stage, i) => (
          <ReadyStage key={stage.name} ready={ready} stage={stage} number={i + 1} />
        ))}
      </ol>
      <Gate ready={ready} heldBefore={heldBefore} />
      <ol className="stages" start={3}>
        {after.map((stage, i) => (
          <ReadyStage key={stage.name} ready={ready} stage={stage} number={i + 3} />
        ))}
      </ol>
      {heldStage === undefined ? null : (
        <HeldStageActions node={ready.node} stage={heldStage.name} />
      )}
      {heldStage === undefined && lines < FULL_LINES ? (
        <div className="batches">
          <SyncHistory node={ready.node} historyUs={ready.syncHistoryUs} gate={ready.gate} />
          <PeerProgress node={ready.node} />
        </div>
      ) : null}
    </>
  );
}

function headline(ready: ReadyView | null, running: boolean): string {
  if (!running) return "not running";
  if (ready === null) return "no work yet";
  if (ready.open) {
    return `taken at ${formatSeconds(ready.takenAtUs)}${ready.mustSync ? ", must sync" : ""}`;
  }
  const { laterCount } = ready;
  return laterCount === 0
    ? "done"
    : `${countText(laterCount)} later ${laterCount === 1 ? "Ready" : "Readys"} needed no fsync`;
}
