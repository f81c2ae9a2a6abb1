import type { ProgressView, WorldView } from "@chronik/core/view";
import { useRef } from "react";
import type { ReactNode } from "react";
import { useShallow } from "zustand/react/shallow";
import { WhyButton } from "../../controls/WhyButton.tsx";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { setText } from "../../shared/setText.ts";
import { roleLine } from "../cluster/memberWords.ts";
import { Fitting, Label, Line, Span } from "../marks/Label.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { entryWords, nodeWords } from "./labWords.ts";
import type { LogParts, RowParts } from "./LogGuides.tsx";
import type { Note } from "./notes.ts";
import type { Row } from "./picture.ts";

/** The parts of the Log scene that only the Lab shows. */

/** The shading of the selected node, each entry's command, and the headings of the leader's progress. */
export function LabHead({ picture: { rows, lab }, layout }: LogParts): ReactNode {
  const { width, small } = useSceneBox();
  const { rowYs, rowGap, cellHeight, columns, progress, isStacked, gridY } = layout;
  const selected = useView(({ selectedNode }) => selectedNode);
  const top = rowYs[rows.findIndex(({ name }) => name === selected)];
  const above = rowGap / 2 + (isStacked ? 1.5 * small : 0);
  const heading = { y: gridY - 0.3 * small, edge: "bottom", size: small, tone: "quiet" } as const;
  return (
    <g aria-hidden="true">
      {top === undefined ? null : (
        <rect
          className="log-band"
          y={top - above}
          width={width}
          height={above + cellHeight + rowGap / 2}
          rx={12}
        />
      )}
      {columns.map(({ first, x, width: own, isContext }) =>
        isContext ? null : (
          <Label key={first} {...heading} x={x + own / 2} anchor="middle" width={own}>
            <Fitting texts={[lab?.words[first] ?? "", ""]} />
          </Label>
        ),
      )}
      {progress === null || !lab?.leader ? null : (
        <Label
          {...heading}
          x={progress.x + progress.width}
          anchor="end"
          width={progress.width}
          className="log-progress"
        >
          <Line>as {lab.leader} sees them</Line>
          <Span isCode>matchIndex</Span>
          <Span isCode>nextIndex</Span>
          <Span isCode>state</Span>
        </Label>
      )}
    </g>
  );
}

/** The leader's matchIndex, nextIndex and state for one node. */
export function Progress({ row: { progress }, layout }: RowParts): ReactNode {
  const { small } = useSceneBox();
  if (progress === null || layout.progress === null) return null;
  const { x, width } = layout.progress;
  return (
    <Label
      x={x + width}
      y={layout.cellHeight / 2}
      anchor="end"
      width={width}
      className="log-progress is-tight"
    >
      <span role="img" aria-label={`matchIndex ${progress.match}`}>
        {progress.match}
      </span>
      <span role="img" aria-label={`nextIndex ${progress.next}`}>
        {progress.next}
      </span>
      <Span tone="quiet">{progress.state === "itself" ? "" : progress.state}</Span>
      <Line size={small} tone={progress.active ? "quiet" : "warn"}>
        {remarksOf(progress).join(", ")}
      </Line>
    </Label>
  );
}

function remarksOf({ state, isLearner, active, inflight }: ProgressView): string[] {
  if (state === "itself") return [];
  const traffic = active ? (inflight > 0 ? [`${inflight} in flight`] : []) : ["not responding"];
  return [...(isLearner ? ["learner"] : []), ...traffic];
}

/** The same as a note, for a box that is too narrow for the table. */
export function progressNote({ progress }: Row): Note | null {
  if (progress === null) return null;
  const { match, next, state } = progress;
  const lines = [...(state === "itself" ? [] : [state]), ...remarksOf(progress)];
  return { title: `match ${match}, next ${next}`, lines, tone: "quiet" };
}

/** The time left of a write. */
export function Countdown(props: { untilUs: number | undefined; lead?: string }): ReactNode {
  const { untilUs, lead = "" } = props;
  return untilUs === undefined ? null : <TimeLeft untilUs={untilUs} lead={lead} />;
}

function TimeLeft({ untilUs, lead }: { untilUs: number; lead: string }): ReactNode {
  const span = useRef<HTMLSpanElement>(null);
  useReadout((nowUs) =>
    setText(span.current, `${lead}${Math.max(0, Math.ceil((untilUs - nowUs) / 1000))} ms left`),
  );
  return <span ref={span} />;
}

/** An entry that the user has clicked or focused, which the footer describes until the log grows. */
export interface Picked {
  readonly node: string;
  readonly index: number;
  readonly whileLastIs: number;
}

/** A sentence on the picked, highlighted or newest entry, and the state of the selected node's log. */
export function LogFacts({ picked }: { readonly picked: Picked | null }): ReactNode {
  const entry = useView(
    useShallow((state) => state.world && shownEntry(state, state.world, picked)),
  );
  const node = useView(({ world, selectedNode }) => world && nodeWords(world, selectedNode));
  return (
    <div className="log-facts">
      {entry === null ? (
        <p>There is no entry to describe: the log is empty, or all of it is in a snapshot.</p>
      ) : (
        <p>
          <strong>Entry {entry.index}</strong> {entry.contents}
          <br />
          {entry.fate}
          <WhyButton subject={`entry:${entry.index}:${entry.term}`} fact={entry.fact} />
        </p>
      )}
      <p>
        {node}
        <NodeQuestions />
      </p>
    </div>
  );
}

/** The questions about the selected node's role, term and progress. */
function NodeQuestions(): ReactNode {
  const node = useView(({ world, selectedNode }) => world?.nodes[selectedNode]);
  const progress = useView(({ world, selectedNode }) => world?.logs[selectedNode]?.progress);
  if (node === undefined || node.hasNoReplica || node.membership === "outside") return null;
  const ask = (kind: string, state: string): ReactNode => (
    <WhyButton
      subject={`${kind}:${node.name}`}
      fact={`${node.name}: ${state}`}
      label={`Why ${state}?`}
    />
  );
  return (
    <span className="log-questions">
      {ask("role", roleLine(node, ["leader"]).texts[0]!.toLowerCase())}
      {node.term > 0 && node.process === "running" ? ask("term", `term ${node.term}`) : null}
      {progress == null || progress.state === "itself"
        ? null
        : ask("progress", `matchIndex ${progress.match}`)}
    </span>
  );
}

function shownEntry(
  { brush, selectedNode }: PageState,
  world: WorldView,
  picked: Picked | null,
): ReturnType<typeof entryWords> {
  const { lastIndex } = world.summary;
  const kept = picked?.whileLastIs === lastIndex ? picked : null;
  const [kind, id] = brush?.split(":") ?? [];
  const index = kind === "entry" ? Number(id) : (kept?.index ?? lastIndex);
  const node = kept?.index === index ? kept.node : selectedNode;
  return entryWords(world, index, node) ?? entryWords(world, lastIndex, selectedNode);
}
