import type { DiskItemView, DiskView } from "@chronik/core/view";
import { useState } from "react";
import { openOverlay } from "../controls/gesture/overlay.ts";
import { NodePill } from "../shared/glyph/NodePill.tsx";
import { useDetails } from "../shared/hooks/useDetails.ts";
import { useAct, useNodeId, useView } from "../pageContext.ts";
import type { PanelProps } from "../panels/panels.ts";
import { Bytes } from "./Bytes.tsx";
import { CutSlider } from "./CutSlider.tsx";
import { FaultControls } from "./FaultControls.tsx";
import { ItemStrip } from "./ItemStrip.tsx";
import { Segments } from "./Segments.tsx";

/** The selected item; `byte` is an offset within it. */
interface Picked {
  readonly id: string;
  readonly byte: number | null;
}

/** The selected node's write-ahead log, byte by byte, with controls for injecting faults. */
export function DiskPanel({ head }: PanelProps) {
  const disk = useDiskOfSelected();
  const selected = useView((state) => state.selectedNode);
  const isReal = useView((state) => state.realBrokers != null);
  const node = disk?.node ?? selected;
  const [picked, setPicked] = useState<Picked | null>(null);
  /** The offset in the last log file at which a power loss is previewed, or null. */
  const [cutAt, setCutAt] = useState<number | null>(null);
  const items = disk === null ? [] : itemsOf(disk);
  // By default, show the unreadable item if there is one.
  const shown =
    items.find(({ id }) => id === picked?.id) ?? disk?.unreadable ?? items.at(-1) ?? null;
  const byte = shown?.id === picked?.id ? (picked?.byte ?? null) : null;
  const last = disk?.segments.at(-1) ?? null;
  /** Also selects the last byte that would survive. */
  const tryCut = (atByte: number): void => {
    setCutAt(atByte);
    const item = items.find(
      ({ file, position, sizeBytes }) =>
        file === last?.file && position < atByte && atByte <= position + sizeBytes,
    );
    if (item !== undefined) setPicked({ id: item.id, byte: atByte - 1 - item.position });
  };
  return (
    <section className="ready disk-panel" aria-label="Disk">
      <div className="panel-head">
        {head}
        <NodePill node={node} />
        {disk === null || disk.note.tone !== "plain" ? null : (
          <span className="small quiet cut-short" title={disk.note.text}>
            {disk.note.text}
          </span>
        )}
        {disk === null ? null : (
          <button
            type="button"
            className="button small-button end"
            aria-label={`Wipe or restore ${node}’s disk`}
            aria-haspopup="menu"
            onClick={({ currentTarget }) =>
              openOverlay({
                kind: "menu",
                ref: `disk:${node}`,
                at: currentTarget.getBoundingClientRect(),
              })
            }
          >
            Wipe, restore <span className="quiet">…</span>
          </button>
        )}
      </div>
      {disk === null ? (
        <p className="small quiet gone">
          {isReal ? "The page cannot read the disks of real brokers." : "Reading the disk…"}
        </p>
      ) : (
        <>
          <DiskProblem disk={disk} />
          <Segments disk={disk} />
          {shown === null ? (
            <div className="bytes" />
          ) : (
            <>
              <ItemStrip
                disk={disk}
                items={items}
                selected={shown.id}
                keptUntil={cutAt === null ? null : (disk.cut?.lastSequence ?? null)}
                onSelect={(id) => setPicked({ id, byte: null })}
              />
              <Bytes
                key={shown.id}
                node={node}
                item={shown}
                selected={byte}
                onSelect={(at) => setPicked({ id: shown.id, byte: at })}
                isCutTried={cutAt !== null}
                onTryCut={(on) => setCutAt(on ? (last?.sizeBytes ?? 0) : null)}
              />
              {cutAt === null ? null : <CutSlider disk={disk} atByte={cutAt} onChange={tryCut} />}
            </>
          )}
          <FaultControls disk={disk} />
        </>
      )}
    </section>
  );
}

/** The previous disk stays visible until the newly selected node's disk arrives. */
function useDiskOfSelected(): DiskView | null {
  useDetails(
    "disk",
    useView((state) => state.selectedNode),
  );
  return useView(({ world }) => (world === null ? null : (Object.values(world.disks)[0] ?? null)));
}

/** A corrupt item that precedes the listed items is added at the front. */
function itemsOf({ items, unreadable }: DiskView): readonly DiskItemView[] {
  if (unreadable === null || items.some(({ id }) => id === unreadable.id)) return items;
  return [unreadable, ...items];
}

/** The disk's problem, with a Repair button if the disk is corrupt. */
function DiskProblem({ disk }: { disk: DiskView }) {
  const act = useAct();
  const damaged = useView((state) => state.world?.nodes[disk.node]?.isDamaged ?? false);
  const id = useNodeId(disk.node);
  const { text, tone } = disk.note;
  if (tone === "plain") return null;
  return (
    <div className="trouble">
      <p className={`small tone-${tone}`}>{text}</p>
      {damaged ? (
        <button
          type="button"
          className="button primary"
          aria-label={`Repair ${disk.node}`}
          title="Removes the node from the cluster, wipes its disk, and re-adds it as a learner"
          onClick={() => act({ kind: "repair", node: id })}
        >
          Repair
        </button>
      ) : null}
    </div>
  );
}
