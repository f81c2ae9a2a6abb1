import { DISK_FAULTS, DISK_FAULT_TABLE } from "@chronik/core/view";
import type { DiskView } from "@chronik/core/view";
import { stageScene } from "../screens/lab/stageChoice.ts";
import { useAct, useNodeId, useView } from "../pageContext.ts";

/** Toggles for persistent disk faults, and buttons for one-time faults. */
export function FaultControls({ disk }: { disk: DiskView }) {
  const act = useAct();
  const { node, faults } = disk;
  const id = useNodeId(node);
  const runs = useView((state) => state.world?.nodes[node]?.process === "running");
  const hasStage = useView((state) => state.embed === null);
  return (
    <div className="faults">
      <div className="switches" role="group" aria-label={`Disk faults on ${node}`}>
        {DISK_FAULTS.map((fault) => {
          const { title, effect } = DISK_FAULT_TABLE[fault];
          return (
            <button
              key={fault}
              type="button"
              aria-pressed={faults[fault]}
              aria-label={`${title}: ${effect}`}
              title={effect}
              onClick={() => act({ kind: "diskFault", node: id, fault, on: !faults[fault] })}
            >
              {title}
            </button>
          );
        })}
      </div>
      <div className="once" role="group" aria-label="One-time faults">
        {ONCE.map(([kind, word, meaning]) => {
          const armed = kind !== "snapshot" && faults[kind];
          return (
            <button
              key={kind}
              type="button"
              className="button small-button"
              aria-label={`${word}: ${meaning}`}
              aria-pressed={kind === "snapshot" ? undefined : armed}
              title={armed ? `Armed: ${meaning}` : meaning}
              disabled={!runs}
              onClick={() => {
                if (!armed) act({ kind, node: id });
              }}
            >
              {word}
            </button>
          );
        })}
      </div>
      {hasStage ? (
        <button
          type="button"
          className="button small-button explain"
          onClick={() => stageScene("disk")}
        >
          Explain on stage
        </button>
      ) : null}
    </div>
  );
}

const ONCE: readonly (readonly [
  kind: "tear" | "failSync" | "snapshot",
  word: string,
  meaning: string,
])[] = [
  ["tear", "Tear next write", "the power fails partway through the next write"],
  ["failSync", "Fail next fsync", "the next fsync fails, and the node stops"],
  ["snapshot", "Take a snapshot", "the node takes a snapshot of its metadata now"],
];
