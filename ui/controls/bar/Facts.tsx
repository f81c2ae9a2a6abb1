import { useBrush } from "../../shared/brush.ts";
import { CrownIcon } from "../../shared/glyph/RoleIcons.tsx";
import { Word } from "../../shared/glyph/Word.tsx";
import { useView } from "../../pageContext.ts";
import { leadersText } from "./leadersText.ts";

/** The cluster's term, controller and commit index. */
export function Facts({ compact }: { compact: boolean }) {
  const summary = useView((state) => state.world?.summary ?? null);
  const leaders = useView(leadersText);
  const { brush } = useBrush(`node:${summary?.leader ?? ""}`);
  if (summary === null) return <dl className="facts" />;
  return (
    <dl className="facts">
      <div className="term">
        <dt>{compact ? "Term" : <Word of="term">Term</Word>}</dt>
        <dd>
          <i className={`swatch hue-${summary.term % 6}`} />
          {summary.term}
        </dd>
      </div>
      <div {...brush}>
        <dt className={compact ? "hidden-text" : ""}>
          {compact ? "Controller" : <Word of="controller">Controller</Word>}
        </dt>
        <dd>
          {leaders === "" ? null : <CrownIcon />}
          {leaders === "" ? (compact ? "no controller" : "none") : leaders}
        </dd>
      </div>
      {compact ? null : (
        <div>
          <dt>
            <Word of="commit">Commit</Word>
          </dt>
          <dd>
            {summary.commit} <small>of {summary.lastIndex}</small>
          </dd>
        </div>
      )}
    </dl>
  );
}
