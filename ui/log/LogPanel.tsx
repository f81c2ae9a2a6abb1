import type { LogColumnView } from "@chronik/core/view";
import { useState } from "react";
import { logColumns } from "../shared/geometry/logColumns.ts";
import { Word } from "../shared/glyph/Word.tsx";
import { useLayout } from "../shared/layout.ts";
import { Selected } from "./Selected.tsx";
import type { PageState } from "../page.ts";
import { useView } from "../pageContext.ts";
import { useSize } from "../shared/hooks/useSize.ts";
import { LogHead } from "./LogHead.tsx";
import { LogLegend } from "./LogLegend.tsx";
import { LogRow } from "./LogRow.tsx";
import type { LogPlace } from "./Selected.tsx";

const HEAD_HEIGHT = 34;
const PITCH_MIN = 20;
const PITCH_MAX = 56;
const PITCH_PHONE = 44;
const NO_NODES: readonly string[] = [];
const NO_COLUMNS: readonly LogColumnView[] = [];

const isStandalone = ({ world }: PageState): boolean =>
  Object.values(world?.nodes ?? {})[0]?.membership === "standalone";

/** The first node that has the newest entry. That entry is always on screen, so it can take the focus. */
const firstWithLastEntry = ({ world }: PageState): string | undefined =>
  world?.nodeNames.find((name) => world.logs[name]?.lastIndex === world.summary.lastIndex);

/** The metadata log: one row per node and one column per log index. */
export function LogPanel({ withLeader }: { withLeader: boolean }) {
  const names = useView((state) => state.world?.nodeNames ?? NO_NODES);
  const columns = useView((state) => state.world?.log.columns ?? NO_COLUMNS);
  const last = useView((state) => state.world?.summary.lastIndex ?? 0);
  const isAlone = useView(isStandalone);
  const firstComplete = useView(firstWithLastEntry);
  const [selected, setSelected] = useState<LogPlace | null>(null);
  const [box, size] = useSize<HTMLDivElement>({ width: 672, height: 214 });
  const layout = logColumns(size.width, columns.length, withLeader);
  const shown = columns.slice(-layout.count);
  const room = (size.height - HEAD_HEIGHT - 2) / Math.max(1, names.length);
  // On a phone, the panel grows with its content and rows are tall enough to tap.
  const isPhone = useLayout() === "phone";
  const pitch = isPhone ? PITCH_PHONE : Math.max(PITCH_MIN, Math.min(PITCH_MAX, Math.floor(room)));
  const height = HEAD_HEIGHT + names.length * pitch;
  return (
    <section className="log" aria-label="Log">
      <div className="panel-head">
        <h2>
          <Word of="metadata log">Metadata log</Word>
        </h2>
        {selected === null ? (
          <LogLegend />
        ) : (
          <Selected place={selected} onClose={() => setSelected(null)} />
        )}
      </div>
      <div className="log-box" ref={box}>
        {shown.length === 0 ? (
          <p className="quiet">
            {isAlone
              ? "There is no Raft log: this node keeps its metadata in its own write-ahead log."
              : last > 0
                ? `All ${last} entries are in snapshots.`
                : "No entries yet. The first controller will append a no-op."}
          </p>
        ) : (
          <svg width={size.width} height={height} role="group" aria-label="Entries">
            <LogHead columns={shown} layout={layout} height={height} />
            {names.map((name, row) => (
              <LogRow
                key={name}
                node={name}
                columns={shown}
                layout={layout}
                y={HEAD_HEIGHT + row * pitch}
                pitch={pitch}
                hasTabStop={name === firstComplete}
                onSelect={setSelected}
              />
            ))}
          </svg>
        )}
      </div>
    </section>
  );
}
