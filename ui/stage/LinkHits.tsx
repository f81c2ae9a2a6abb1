import { useBrush } from "../shared/brush.ts";
import type { RingLayout } from "../shared/geometry/ringLayout.ts";
import { useView } from "../pageContext.ts";
import { linkSentence } from "./linkSentence.ts";
import { NO_LINKS } from "./Links.tsx";
import { pathOf, stageLinks } from "./stageLinks.ts";
import type { StageLink } from "./stageLinks.ts";

/** Wide pointer and keyboard targets for the links, visible only when highlighted. */
export function LinkHits({ ring, names }: { ring: RingLayout; names: readonly string[] }) {
  const selected = useView((state) => state.selectedNode);
  const faults = useView((state) => state.world?.links ?? NO_LINKS);
  return stageLinks(ring, names, selected, faults).map((link) => (
    <LinkHit
      key={`${link.from}>${link.to}`}
      link={link}
      label={linkSentence(link.from, link.to, faults)}
      reachable={link.from === selected || link.to === selected}
    />
  ));
}

interface LinkHitProps {
  readonly link: StageLink;
  readonly label: string;
  readonly reachable: boolean;
}

/** Only the selected node's links are in the tab order, since there can be many. */
function LinkHit({ link, label, reachable }: LinkHitProps) {
  const { from, to } = link;
  const { lit, brush } = useBrush(`link:${from}>${to}`);
  return (
    <g
      className="link"
      role="button"
      tabIndex={reachable ? 0 : -1}
      aria-haspopup="menu"
      aria-label={label}
      {...brush}
    >
      <path className="hit-line" d={pathOf(link)} />
      {lit ? <path className="stroke-ink w2 none" d={pathOf(link)} /> : null}
    </g>
  );
}
