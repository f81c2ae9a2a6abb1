import { Icon } from "../../shared/glyph/Icon.tsx";
import { Rich } from "../../shared/glyph/Rich.tsx";
import { usePage, useView } from "../../pageContext.ts";
import { captionParts } from "./captionParts.ts";

const NO_NODES: readonly string[] = [];

/** The caption of a shared run. Closing it does not remove it from the run. */
export function Caption() {
  const caption = useView((state) => state.caption);
  const nodes = useView((state) => state.world?.nodeNames ?? NO_NODES);
  const closed = useView((state) => state.closedCaption);
  const { dispatch } = usePage();
  if (caption === closed || caption.trim() === "") return null;
  return (
    <section className="caption" aria-label="Caption">
      <p dir="auto">
        {captionParts(caption, nodes).map(({ text, node, atUs }, i) =>
          atUs === null ? (
            <Rich key={i} text={[{ text, ref: node === null ? null : `node:${node}` }]} />
          ) : (
            <Moment key={i} text={text} atUs={atUs} />
          ),
        )}
      </p>
      <button
        type="button"
        className="button bare icon-only"
        aria-label="Close caption"
        onClick={() => dispatch({ kind: "dismissCaption" })}
      >
        <Icon name="bad" />
      </button>
    </section>
  );
}

/** A timestamp that becomes a link once the run has reached it. */
function Moment({ text, atUs }: { text: string; atUs: number }) {
  const { dispatch } = usePage();
  const isReached = useView(({ playback }) => atUs <= playback.endUs);
  if (!isReached) return text;
  return (
    <button type="button" className="noun" onClick={() => dispatch({ kind: "seek", atUs })}>
      {text}
    </button>
  );
}
