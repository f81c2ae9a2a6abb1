import { READY_STAGE_TITLES } from "@chronik/core/view";
import type { ReadyItemView, ReadyStageView, ReadyView } from "@chronik/core/view";
import { useBrush } from "../shared/brush.ts";
import { EntryCell } from "../shared/glyph/EntryCell.tsx";
import { MessageGlyph } from "../shared/glyph/MessageGlyph.tsx";
import { useIsLow } from "../shared/layout.ts";
import { useAct, useNodeId } from "../pageContext.ts";

/** Further items are only counted, so that the panel keeps its height. */
const ITEMS_MAX = 2;
const LOW_ITEMS_MAX = 1;

/** The number of text lines that a stage needs. */
export function stageLines(stage: ReadyStageView): number {
  return Math.max(1, Math.min(stage.items.length, ITEMS_MAX));
}

interface ReadyStageProps {
  readonly ready: ReadyView;
  readonly stage: ReadyStageView;
  readonly number: number;
}

export function ReadyStage({ ready, stage, number }: ReadyStageProps) {
  const shown = stage.items.slice(0, useIsLow() ? LOW_ITEMS_MAX : ITEMS_MAX);
  const more = stage.items.length - shown.length;
  const isHere = stage.state === "here";
  return (
    <li className={stage.state} {...(isHere ? { "aria-current": "step" } : {})}>
      <HoldButton node={ready.node} stage={stage} number={number} />
      <span className="name">{READY_STAGE_TITLES[stage.name]}</span>
      {shown.length === 0 ? (
        <span className="batch-empty">
          <span className="cut-short">{stage.emptyReason}</span>
          <Aside ready={ready} stage={stage} />
        </span>
      ) : (
        <span className="batch">
          {shown.map((item, i) => (
            <Item
              key={item.id}
              item={item}
              more={i === shown.length - 1 ? more : 0}
              isHeldByUser={stage.isHeld && isHere}
            />
          ))}
        </span>
      )}
    </li>
  );
}

/** A stage's number. Clicking it sets a breakpoint before the stage, shown as a pause icon. */
function HoldButton({ node, stage, number }: { node: string } & Omit<ReadyStageProps, "ready">) {
  const act = useAct();
  const id = useNodeId(node);
  const { name, isHeld } = stage;
  return (
    <button
      type="button"
      className={isHeld ? "num held" : "num"}
      aria-label={`Hold ${node} before ${READY_STAGE_TITLES[name]}`}
      aria-pressed={isHeld}
      title={isHeld ? `Release ${node}` : `Hold ${node} before ${READY_STAGE_TITLES[name]}`}
      onClick={() => act({ kind: "holdStage", node: id, stage: name, on: !isHeld })}
    >
      {isHeld ? (
        <svg width="8" height="8" aria-hidden="true">
          <path className="none" stroke="currentColor" strokeWidth="2" d="M2 0v8M6 0v8" />
        </svg>
      ) : (
        number
      )}
    </button>
  );
}

/** The note beside an empty stage: that it is held, or how many entries are queued for the next Ready. */
function Aside({ ready, stage }: Pick<ReadyStageProps, "ready" | "stage">) {
  if (stage.isHeld && stage.state === "here") return <b className="ink">held by you</b>;
  const { waitingEntries } = ready;
  if (stage.name !== "advance" || waitingEntries === 0) return null;
  return (
    <span className="ink">
      {waitingEntries === 1 ? "1 entry" : `${waitingEntries} entries`} queued
    </span>
  );
}

interface ItemProps {
  readonly item: ReadyItemView;
  /** The number of hidden items. */
  readonly more: number;
  readonly isHeldByUser: boolean;
}

function Item({ item, more, isHeldByUser }: ItemProps) {
  const isEntry = item.kind === "entry" || item.kind === "command";
  const { lit, brush } = useBrush(item.id);
  return (
    <span className="item" {...(isEntry ? brush : {})}>
      <Glyph item={item} lit={lit} />
      <span className="cut-short ink" title={item.text}>
        {item.text}
      </span>
      <span className={item.held ? "strong ink" : "quiet"}>
        {item.held ? (isHeldByUser ? "held by you" : "held") : item.detail}
        {more > 0 ? <b className="more">+{more}</b> : null}
      </span>
    </span>
  );
}

function Glyph({ item, lit }: { item: ReadyItemView; lit: boolean }) {
  if (item.flight !== null) {
    const { kind, answer, refused } = item.flight;
    return (
      <svg width="34" height="20" viewBox="-12 -11 37.4 22" aria-hidden="true">
        <MessageGlyph kind={kind} answer={answer} refused={refused} held={item.held} />
      </svg>
    );
  }
  if (item.kind !== "entry" && item.kind !== "command") {
    return <span className="quiet">{item.kind === "snapshot" ? "snapshot" : "hard state"}</span>;
  }
  return (
    <svg width="36" height="18" aria-hidden="true">
      <EntryCell
        x={0}
        y={0}
        width={36}
        height={18}
        term={item.term}
        state={item.kind === "command" ? "committed" : item.durable ? "disk" : "memory"}
        text={String(item.index)}
        lit={lit}
      />
    </svg>
  );
}
