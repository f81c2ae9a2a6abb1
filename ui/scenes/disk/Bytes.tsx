import { capitalize } from "@chronik/core/base";
import type { DiskBytesView, DiskFieldView, DiskItemView } from "@chronik/core/view";
import { memo, useState } from "react";
import type { KeyboardEvent, ReactNode } from "react";
import { useAct, useNodeId, useView } from "../../pageContext.ts";
import { bytesText } from "../../shared/timeText.ts";
import { hueStyle } from "../marks/paint.ts";
import { useSceneBox } from "../sceneBox.ts";
import { itemTitle, stateText } from "./Records.tsx";
import { keyOf } from "../../shared/keys.ts";

const NO_BYTES: DiskBytesView = { hex: "", hiddenBytes: 0, fields: [] };

/** The selected item; `byte` is an offset within it. */
export interface Picked {
  readonly id: string;
  readonly byte: number | null;
}

interface BytesProps {
  readonly node: string;
  readonly item: DiskItemView;
  /** The selected byte's offset within the item. */
  readonly selected: number | null;
  readonly onPick: (picked: Picked) => void;
}

/** One record's bytes, and its decoded fields in the same colors. */
export const Bytes = memo(function Bytes({ node, item, selected, onPick }: BytesProps): ReactNode {
  const { hex, fields, hiddenBytes } = useView(
    ({ world }) => world?.diskBytes[item.id] ?? NO_BYTES,
  );
  const [hovered, setHovered] = useState<DiskFieldView | undefined>();
  // Most fields are four or eight bytes long, so these lines break between fields.
  const lineBytes = useSceneBox().width >= 800 ? 24 : 16;
  const fieldOf = fields.flatMap((field) => Array.from({ length: field.sizeBytes }, () => field));
  const active = hovered ?? fieldOf[selected ?? -1];
  const bytes = hex.match(/../g) ?? [];
  const starts = bytes.flatMap((_, at) => (at % lineBytes === 0 ? at : []));
  const paint = (field: DiskFieldView | undefined): string =>
    `is-${field?.role ?? "unreadable"}${field !== undefined && field === active ? " is-active" : ""}`;
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    const steps = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -lineBytes, ArrowDown: lineBytes };
    const step = Object.entries(steps).find(([key]) => key === keyOf(event))?.[1];
    if (step === undefined) return;
    event.preventDefault();
    const cells = event.currentTarget.querySelectorAll<HTMLElement>("[role=gridcell]");
    cells[(selected ?? 0) + step]?.focus();
  };
  return (
    <div className="disk-record" style={hueStyle(item.term)}>
      <Summary node={node} item={item} selected={selected} />
      <div className="disk-bytes" onPointerLeave={() => setHovered(undefined)}>
        <div role="grid" aria-label={`Bytes of ${itemTitle(item)}`} onKeyDown={onKeyDown}>
          {starts.map((start) => (
            <div key={start} role="row">
              <span role="rowheader">{(item.position + start).toString(16).padStart(4, "0")}</span>
              {bytes.slice(start, start + lineBytes).map((byte, column) => {
                const at = start + column;
                return (
                  <span
                    key={column}
                    role="gridcell"
                    className={`${paint(fieldOf[at])}${at < item.durableBytes ? "" : " is-unsynced"}`}
                    tabIndex={at === (selected ?? 0) ? 0 : -1}
                    aria-selected={at === selected}
                    onFocus={() => onPick({ id: item.id, byte: at })}
                    onPointerEnter={() => setHovered(fieldOf[at])}
                  >
                    {byte}
                  </span>
                );
              })}
            </div>
          ))}
          {hiddenBytes === 0 ? null : (
            <div role="row">
              <span role="rowheader">and {hiddenBytes} more bytes</span>
            </div>
          )}
        </div>
        <dl>
          {fields
            .toSorted((one, other) => Number(isFraming(one)) - Number(isFraming(other)))
            .map((field, at) => (
              <div key={at} className={paint(field)} onPointerEnter={() => setHovered(field)}>
                <dt>{field.name}</dt>
                <dd>{field.value}</dd>
              </div>
            ))}
        </dl>
      </div>
    </div>
  );
});

const isFraming = ({ role }: DiskFieldView): boolean => role === "frame" || role === "checksum";

/** The record's name and state, and the button that corrupts it. */
function Summary({ node, item, selected }: Omit<BytesProps, "onPick">): ReactNode {
  const act = useAct();
  const id = useNodeId(node);
  const { file, position, sizeBytes, kind, state } = item;
  const byte = position + (selected ?? Math.floor(sizeBytes / 2));
  const isBad = kind === "torn" || kind === "damaged" || state === "lied";
  const size = selected === null ? bytesText(sizeBytes) : `byte ${selected + 1} of ${sizeBytes}`;
  return (
    <div className="disk-line">
      <b>{capitalize(itemTitle(item))}</b>
      <p>
        {item.text}{" "}
        <span className={isBad ? "tone-bad" : "quiet"}>
          ({[size, stateText(item)].filter(Boolean).join(", ")})
        </span>
      </p>
      <button
        type="button"
        className="button"
        aria-label={`Flip a bit of byte ${byte}`}
        title={`Flips the lowest bit of byte ${byte} in ${file}`}
        onClick={() => act({ kind: "flipBit", node: id, file, byte, bit: 0 })}
      >
        Flip a bit
      </button>
    </div>
  );
}
