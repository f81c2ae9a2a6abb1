import type { DiskItemView, DiskView } from "@chronik/core/view";
import { useCallback, useEffect, useRef, useState } from "react";
import type { ReactNode } from "react";
import { useAct, useNodeId, useView } from "../../pageContext.ts";
import { useDetails } from "../../shared/hooks/useDetails.ts";
import { Bytes } from "./Bytes.tsx";
import type { Picked } from "./Bytes.tsx";
import { Files } from "./Files.tsx";
import { Records } from "./Records.tsx";

/** A node's files, and its write-ahead log byte by byte. */
export function DiskContents({ node }: { readonly node: string }): ReactNode {
  const disk = useView(({ world }) => world?.disks[node]);
  const [picked, setPicked] = useState<Picked | null>(null);
  /** The offset in the last log file at which a power loss is previewed, or null. */
  const [cutAt, setCutAt] = useState<number | null>(null);
  const pickRecord = useCallback((id: string) => setPicked({ id, byte: null }), []);
  const newest = useReadable(disk?.items.at(-1)?.id);
  useDetails("disk", node);
  useDetails("cutAt", cutAt);
  if (disk === undefined) return <p className="quiet">Reading the disk…</p>;
  const items = itemsOf(disk);
  const pinned = items.find(({ id }) => id === picked?.id) ?? disk.unreadable;
  const shown = pinned ?? items.find(({ id }) => id === newest) ?? items.at(-1);
  const last = disk.segments.at(-1);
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
    <>
      <div className="disk-line">
        <b>Write-ahead log</b>
        <Note disk={disk} />
        <button
          type="button"
          className="button"
          aria-label="Power loss: preview recovery at any byte"
          aria-pressed={cutAt !== null}
          disabled={last === undefined}
          onClick={() => setCutAt(cutAt === null ? (last?.sizeBytes ?? 0) : null)}
        >
          Preview recovery
        </button>
      </div>
      <Files disk={disk} />
      {cutAt === null ? null : <PowerLoss disk={disk} atByte={cutAt} onChange={tryCut} />}
      {shown === undefined ? null : (
        <>
          <Records
            items={items}
            earlierCount={disk.earlierCount}
            selected={shown.id}
            isPinned={pinned !== null}
            keptUntil={cutAt === null ? Infinity : (disk.cut?.lastSequence ?? Infinity)}
            onSelect={pickRecord}
          />
          <Bytes
            node={node}
            item={shown}
            selected={shown.id === picked?.id ? picked.byte : null}
            onPick={setPicked}
          />
        </>
      )}
    </>
  );
}

/** Bytes that change more often cannot be read, and are the costliest part of the scene. */
const READABLE_MS = 1_000;

/** Follows `id`, but during playback keeps each value for `READABLE_MS`. */
function useReadable(id: string | undefined): string | undefined {
  const isPlaying = useView(({ playback: { mode } }) => mode === "live" || mode === "replaying");
  const [kept, setKept] = useState(id);
  const untilMs = useRef(0);
  useEffect(() => {
    if (id === kept) return undefined;
    const timer = setTimeout(() => {
      untilMs.current = performance.now() + READABLE_MS;
      setKept(id);
    }, untilMs.current - performance.now());
    return () => clearTimeout(timer);
  }, [id, kept]);
  return isPlaying ? kept : id;
}

/** A corrupt item that precedes the listed items is added at the front. */
function itemsOf({ items, unreadable }: DiskView): readonly DiskItemView[] {
  if (unreadable === null || items.some(({ id }) => id === unreadable.id)) return items;
  return [unreadable, ...items];
}

/** The most important fact about the disk, with a Repair button if it is corrupt. */
function Note({ disk: { node, note } }: { readonly disk: DiskView }): ReactNode {
  const act = useAct();
  const id = useNodeId(node);
  const isDamaged = useView(({ world }) => world?.nodes[node]?.isDamaged ?? false);
  return (
    <>
      <p className={note.tone === "plain" ? "quiet" : `tone-${note.tone}`}>{note.text}</p>
      {isDamaged && note.tone !== "plain" ? (
        <button
          type="button"
          className="button primary"
          aria-label={`Repair ${node}`}
          title="Removes the node from the cluster, wipes its disk, and re-adds it as a learner"
          onClick={() => act({ kind: "repair", node: id })}
        >
          Repair
        </button>
      ) : null}
    </>
  );
}

interface PowerLossProps {
  readonly disk: DiskView;
  readonly atByte: number;
  readonly onChange: (atByte: number) => void;
}

/** Shows what a restart would recover if the last log file ended at a chosen byte. */
function PowerLoss({ disk: { cut, segments }, atByte, onChange }: PowerLossProps): ReactNode {
  const max = segments.at(-1)?.sizeBytes ?? 0;
  const value = Math.min(atByte, max);
  const all = segments.reduce((sum, { recordCount }) => sum + recordCount, 0);
  const torn = cut?.tornBytes ? `, ${cut.tornBytes} B torn` : " recovered";
  return (
    <div className="disk-line disk-power">
      <label>
        Power lost after byte {value}
        <input
          type="range"
          aria-valuetext={`byte ${value} of ${max}`}
          min={0}
          max={max}
          value={value}
          onChange={({ target }) => onChange(target.valueAsNumber)}
        />
      </label>
      <output className={cut?.problem ? "tone-bad" : "strong"}>
        {cut === null ? "…" : (cut.problem ?? `${cut.recordCount} of ${all} records${torn}`)}
      </output>
    </div>
  );
}
