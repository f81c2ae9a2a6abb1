import type { DiskBytesView, DiskFieldView, DiskItemView } from "@chronik/core/view";
import { useState } from "react";
import type { KeyboardEvent } from "react";
import { useLayout } from "../shared/layout.ts";
import { useAct, useNodeId, useView } from "../pageContext.ts";
import { bytesText } from "../shared/timeText.ts";
import { itemTitle, stateText } from "./itemText.ts";

const NO_BYTES: DiskBytesView = { hex: "", hiddenBytes: 0, fields: [] };

interface BytesProps {
  /** The node whose disk holds the item. */
  readonly node: string;
  readonly item: DiskItemView;
  /** The selected byte's offset within the item. */
  readonly selected: number | null;
  readonly onSelect: (byte: number) => void;
  readonly isCutTried: boolean;
  readonly onTryCut: (on: boolean) => void;
}

/** One item's decoded fields, with its bytes below them in the same colors. */
export function Bytes({ item, selected, onSelect, ...line }: BytesProps) {
  const bytes = useView((state) => state.world?.diskBytes[item.id] ?? NO_BYTES);
  const [hovered, setHovered] = useState<DiskFieldView | null>(null);
  const fieldOf = fieldsByByte(bytes);
  const active = hovered ?? (selected === null ? null : (fieldOf[selected] ?? null));
  return (
    <>
      <ItemLine item={item} selected={selected} {...line} />
      <div className="bytes">
        <dl onPointerLeave={() => setHovered(null)}>
          {inReadingOrder(bytes.fields).map((field) => (
            <div
              key={field.name}
              className={chipClass(item, field, active)}
              title={`${field.name}: ${field.value}`}
              onPointerEnter={() => setHovered(field)}
            >
              <dt>{field.name}</dt>
              <dd>{field.value}</dd>
            </div>
          ))}
        </dl>
        <Hex
          item={item}
          bytes={bytes}
          fieldOf={fieldOf}
          active={active}
          selected={selected}
          onSelect={onSelect}
          onHover={setHovered}
        />
      </div>
    </>
  );
}

/** The item's name and state, with buttons for corrupting it. */
function ItemLine({ node, item, selected, isCutTried, onTryCut }: Omit<BytesProps, "onSelect">) {
  const act = useAct();
  const id = useNodeId(node);
  const byte = item.position + (selected ?? Math.floor(item.sizeBytes / 2));
  const isBad = item.kind === "torn" || item.kind === "damaged" || item.state === "lied";
  return (
    <div className="item-line small">
      <b>{itemTitle(item)}</b>
      <span className="quiet">
        {selected === null
          ? bytesText(item.sizeBytes)
          : `byte ${selected + 1} of ${item.sizeBytes}`}
      </span>
      <span className="cut-short" title={item.text}>
        {item.text}
      </span>
      <span className={isBad ? "tone-bad" : "quiet"}>{stateText(item)}</span>
      <button
        type="button"
        className="button small-button end"
        aria-label="Power loss: preview recovery at any byte"
        title="Preview what a restart would recover if the power failed partway through the last file"
        aria-pressed={isCutTried}
        onClick={() => onTryCut(!isCutTried)}
      >
        Power loss
      </button>
      <button
        type="button"
        className="button small-button"
        aria-label={`Flip a bit of byte ${byte}`}
        title={`Flips the lowest bit of byte ${byte} in ${item.file}`}
        onClick={() => act({ kind: "flipBit", node: id, file: item.file, byte, bit: 0 })}
      >
        Flip a bit
      </button>
    </div>
  );
}

interface HexProps extends Pick<BytesProps, "item" | "selected" | "onSelect"> {
  readonly bytes: DiskBytesView;
  readonly fieldOf: readonly DiskFieldView[];
  readonly active: DiskFieldView | null;
  readonly onHover: (field: DiskFieldView | null) => void;
}

function Hex({ item, bytes, fieldOf, active, selected, onSelect, onHover }: HexProps) {
  const layout = useLayout();
  // Most fields are four or eight bytes long, so lines of 24 or 16 bytes break between fields.
  const lineBytes = layout === "full" || layout === "folded" ? 24 : 16;
  const count = bytes.hex.length / 2;
  const lines = Array.from({ length: Math.ceil(count / lineBytes) }, (_, line) => line);
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    const step = keyStep(event.key, lineBytes);
    const next = (selected ?? 0) + step;
    if (step === 0 || next < 0 || next >= count) return;
    event.preventDefault();
    onSelect(next);
    const { currentTarget } = event;
    requestAnimationFrame(() =>
      currentTarget.querySelector<HTMLElement>("[tabindex='0']")?.focus(),
    );
  };
  return (
    <div
      className="hex"
      role="grid"
      aria-label={`Bytes of ${itemTitle(item)}`}
      onKeyDown={onKeyDown}
      onPointerLeave={() => onHover(null)}
    >
      {lines.map((line) => (
        <div key={line} role="row">
          <span role="rowheader" className="quiet">
            {(item.position + line * lineBytes).toString(16).padStart(4, "0")}
          </span>
          {Array.from({ length: Math.min(lineBytes, count - line * lineBytes) }, (_, column) => {
            const at = line * lineBytes + column;
            const field = fieldOf[at];
            return (
              <span
                key={column}
                role="gridcell"
                className={byteClass(item, at, field, active)}
                tabIndex={at === (selected ?? 0) ? 0 : -1}
                aria-selected={at === selected}
                onClick={() => onSelect(at)}
                onPointerEnter={() => onHover(field ?? null)}
              >
                {bytes.hex.slice(2 * at, 2 * at + 2)}
              </span>
            );
          })}
        </div>
      ))}
      {bytes.hiddenBytes === 0 ? null : (
        <p className="micro quiet">and {bytes.hiddenBytes} more bytes</p>
      )}
    </div>
  );
}

function keyStep(key: string, lineBytes: number): number {
  switch (key) {
    case "ArrowLeft":
      return -1;
    case "ArrowRight":
      return 1;
    case "ArrowUp":
      return -lineBytes;
    case "ArrowDown":
      return lineBytes;
    default:
      return 0;
  }
}

function byteClass(
  item: DiskItemView,
  at: number,
  field: DiskFieldView | undefined,
  active: DiskFieldView | null,
): string {
  const classes = [field === undefined ? "field-none" : fieldClass(item, field)];
  if (field !== undefined && field === active) classes.push("active");
  if (field !== undefined && at === field.position + field.sizeBytes - 1) classes.push("last");
  if (at >= item.durableBytes) classes.push("volatile");
  return classes.join(" ");
}

function chipClass(item: DiskItemView, field: DiskFieldView, active: DiskFieldView | null): string {
  const classes = [fieldClass(item, field)];
  if (field === active) classes.push("active");
  if (field.value.length > LONG_LETTERS) classes.push("long");
  return classes.join(" ");
}

const LONG_LETTERS = 24;

/** A term field uses its term's color. */
function fieldClass(item: DiskItemView, { role }: DiskFieldView): string {
  return role === "term" ? `field-term hue-${item.term % 6}` : `field-${role}`;
}

/** A record's payload fields come before its framing fields. */
function inReadingOrder(fields: readonly DiskFieldView[]): readonly DiskFieldView[] {
  return [...fields.filter((field) => !isFrame(field)), ...fields.filter(isFrame)];
}

const isFrame = ({ role }: DiskFieldView): boolean => role === "frame" || role === "checksum";

/** Maps each byte offset to its field. */
function fieldsByByte({ fields }: DiskBytesView): readonly DiskFieldView[] {
  return fields.flatMap((field) => Array.from({ length: field.sizeBytes }, () => field));
}
