import type { Edit, Region } from "@chronik/core/workshop";
import { useMemo, useState } from "react";
import { regionFile, regionName, editedRegions } from "../workshop.ts";
import { useWorkshop } from "../workshopContext.ts";
import { diffLines, fold } from "./diffRows.ts";
import type { DiffLine } from "./diffRows.ts";
import { indentWidth } from "./syntax.ts";

interface DiffProps {
  readonly edit: Edit;
  /** The edit's name, such as "Bug". */
  readonly label: string;
  /** A famous bug's code to compare with, instead of the reference. */
  readonly bug?: Edit | undefined;
}

/** An edit's changes, function by function. */
export function Diff({ edit, label, bug }: DiffProps) {
  const { sourceOf } = useWorkshop();
  return editedRegions({ ...bug, ...edit }).map((region) => {
    const before = bug?.[region] ?? sourceOf(region).text;
    const after = edit[region] ?? sourceOf(region).text;
    const isFix = bug !== undefined;
    if (isFix && before === after) return null;
    return <RegionDiff key={region} {...{ region, before, after, label, isFix }} />;
  });
}

interface RegionDiffProps {
  readonly region: Region;
  readonly before: string;
  readonly after: string;
  readonly label: string;
  readonly isFix: boolean;
}

function RegionDiff({ region, before, after, label, isFix }: RegionDiffProps) {
  const { firstLine } = useWorkshop().sourceOf(region);
  const [isUnfolded, setUnfolded] = useState(false);
  const lines = useMemo(() => diffLines(before, after, firstLine), [before, after, firstLine]);
  const isWhole = isUnfolded || before === after;
  return (
    <div
      className={isFix ? "code-diff is-fix" : "code-diff"}
      role="group"
      aria-label={`Changes to ${regionName(region)}`}
    >
      <div className="code-file">
        <code className="cut-short">{regionFile(region)}</code>
        <span className="diff-removed">− {isFix ? "Bug" : "Reference"}</span>
        <span className="diff-added">+ {label}</span>
      </div>
      {(isWhole ? lines : fold(lines, isFix ? 0 : 2)).map((row, at) =>
        row.kind === "folded" ? (
          <button key={at} type="button" className="diff-fold" onClick={() => setUnfolded(true)}>
            <i aria-hidden="true">⋯</i> {row.count} lines folded
          </button>
        ) : (
          <Line key={at} line={row} />
        ),
      )}
    </div>
  );
}

const SIGNS = { same: "", removed: "−", added: "+" } as const;

function Line({ line: { kind, number, spans } }: { line: DiffLine }) {
  // A wrapped line continues to the right of its own indentation.
  const hang = `${indentWidth(spans[0]?.text ?? "") + 4}ch`;
  return (
    <div className={`diff-line diff-${kind}`}>
      <i aria-hidden="true">{number}</i>
      <b aria-hidden="true">{SIGNS[kind]}</b>
      {kind === "same" ? null : <span className="hidden-text">{kind}: </span>}
      <code style={{ paddingLeft: hang, textIndent: `-${hang}` }}>
        {spans.map(({ text, className, isChanged }, at) => {
          const Span = isChanged ? "mark" : "span";
          return (
            <Span key={at} className={className}>
              {text}
            </Span>
          );
        })}
      </code>
    </div>
  );
}
