import { SafetyChip } from "../../controls/bar/SafetyChip.tsx";
import { LogPanel } from "../../log/LogPanel.tsx";
import { useLayout } from "../../shared/layout.ts";
import { useView } from "../../pageContext.ts";
import type { PageState, PanelName } from "../../page.ts";
import type { SidePanelChoice } from "../lab/sidePanelChoice.ts";
import { SidePanel } from "../lab/SidePanel.tsx";
import { Announcer } from "../../rail/Announcer.tsx";
import { Events } from "../../controls/time/Events.tsx";
import type { NodePanelChoice } from "../lab/nodePanelChoice.ts";
import { NodePanel } from "../lab/NodePanel.tsx";
import { withCaption } from "../../panels/share/caption.ts";
import { Sentence } from "../../stage/Sentence.tsx";
import { Stage } from "../../stage/Stage.tsx";
import { TimePanel } from "../../controls/time/TimePanel.tsx";

interface EmbedBodyProps {
  readonly panels: readonly PanelName[];
  readonly choice: NodePanelChoice;
  readonly side: SidePanelChoice;
}

/** Shows the panels named in the URL. The status line and the invariant status are always shown. */
export function EmbedBody({ panels, choice, side }: EmbedBodyProps) {
  const link = useView(({ scenario, caption }) => scenario.link || fullPageUrl(scenario, caption));
  const isNarrow = useLayout() === "phone";
  const has = (name: PanelName): boolean => panels.includes(name);
  return (
    <>
      <header className="embed-bar">
        <SafetyChip compact={false} />
        <a className="button bare" href={link} target="_blank" rel="noopener">
          Open in Chronik Playground
        </a>
      </header>
      <main className="embed-panels">
        {has("cluster") ? (
          <Stage />
        ) : (
          <section className="stage" aria-label="Cluster">
            <Sentence />
          </section>
        )}
        {has("log") ? <LogPanel withLeader={false} /> : null}
        {has("ready") ? <NodePanel choice={choice} /> : null}
        {has("partitions") ? <SidePanel choice={side} /> : null}
        {has("events") ? <Events /> : null}
      </main>
      {has("time") ? (
        <div className={isNarrow ? "embed-time phone" : "embed-time"}>
          <TimePanel withEvents={false} />
        </div>
      ) : null}
      <Announcer />
    </>
  );
}

/** During playback there is no link to the current time, so this links to the start of the run. */
function fullPageUrl({ name, seed }: PageState["scenario"], caption: string): string {
  const search = `?${name === "" ? "" : `scenario=${name}&`}seed=${seed}`;
  return `${location.pathname}${withCaption(search, caption)}`;
}
