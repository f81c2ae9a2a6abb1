import { useEffect, useMemo, useRef, useState } from "react";
import type { ReactNode } from "react";
import { controlUsesKey } from "../../controls/gesture/controlUsesKey.ts";
import { singleKeys } from "../../controls/keyboard.ts";
import { playIntent } from "../../controls/time/playButton.ts";
import { BranchMarks } from "../../controls/time/RunMarks.tsx";
import { RunTrack } from "../../controls/time/RunTrack.tsx";
import { Transport } from "../../controls/time/Transport.tsx";
import type { Intent } from "../../page.ts";
import { PageProvider, usePage, useView } from "../../pageContext.ts";
import type { NodeRunPlayer } from "../../pageContext.ts";
import { Scene } from "../../scenes/Scene.tsx";
import { MessageFields } from "../lab/message/MessageFields.tsx";
import { WhySteps } from "../lab/why/WhySteps.tsx";
import type { NodeRunPort } from "./nodeRun.ts";
import { Steps } from "./Steps.tsx";
import { Schedule, Verdict } from "./Verdict.tsx";
import { isPlaying } from "../../shared/isPlaying.ts";
import { keyOf } from "../../shared/keys.ts";
import "./nodeRun.css";

interface NodeRunViewProps {
  readonly replay: NodeRunPort;
  /** A whole screen has the page's heading, and takes keys wherever the focus is. */
  readonly isScreen?: boolean;
}

const TAB_NAMES = {
  cluster: "Cluster",
  log: "Log",
  history: "History",
  why: "Why?",
  message: "Message",
} as const;

/** Shows a recorded failure, with a playhead of its own. Fills its parent, which must have a size. */
export function NodeRunView({ replay, isScreen = false }: NodeRunViewProps): ReactNode {
  const { summary } = replay;
  const page = usePage();
  const box = useRef<HTMLDivElement>(null);
  const player = useMemo(() => ({ ...page, ...page.playNodeRun(replay) }), [page, replay]);
  useEffect(() => drive(player, isScreen ? document.body : box.current!), [player, isScreen]);
  return (
    <PageProvider value={player}>
      <div ref={box} className="node-run" data-read-only>
        <div key={`${summary.title} ${summary.endUs} ${summary.text}`} className="node-run-grid">
          <div className="node-run-words">
            <Verdict summary={summary} Heading={isScreen ? "h1" : "h2"} />
            <Schedule summary={summary} />
          </div>
          <Stage replay={replay} />
          <Steps summary={summary} />
          <div className="time-bar">
            <section aria-label="Time">
              <Transport />
              <RunTrack minSpanUs={1_000}>{(scale) => <BranchMarks scale={scale} />}</RunTrack>
            </section>
          </div>
        </div>
      </div>
    </PageProvider>
  );
}

function Stage({ replay }: { readonly replay: NodeRunPort }): ReactNode {
  const { scenes, firstTab, stall } = replay.summary;
  const { dispatch } = usePage();
  const [scene, setScene] = useState(firstTab);
  const message = useView(({ selection }) =>
    selection?.kind === "message" ? selection.message : null,
  );
  const offered = message ?? stall?.message ?? null;
  const tab = message === null ? scene : "message";
  const show = (kind: typeof tab): void => {
    if (kind !== "message") setScene(kind);
    dispatch({
      kind: "select",
      selection: kind === "message" ? { kind, message: offered! } : null,
    });
  };
  const spec = scenes.find(({ kind }) => kind === tab);
  return (
    <section className="node-run-stage" aria-label="Scene">
      <div className="selection-tabs" role="group" aria-label="Scenes">
        {[
          ...scenes.map(({ kind }) => kind),
          "why" as const,
          ...(offered === null ? [] : ["message" as const]),
        ].map((kind) => (
          <button key={kind} type="button" aria-pressed={kind === tab} onClick={() => show(kind)}>
            {TAB_NAMES[kind]}
          </button>
        ))}
      </div>
      <div className="node-run-scene" role="group" aria-label={TAB_NAMES[tab]} tabIndex={0}>
        {message !== null ? (
          <div className="message-details">
            {replay.exchangeOf(message).map((each, at) => (
              <MessageFields key={at} label={at === 0 ? "Fields" : "Response"} message={each} />
            ))}
          </div>
        ) : spec === undefined ? (
          <WhySteps />
        ) : (
          <Scene spec={spec} isAnswerHidden={false} before={null} earlier={[]} />
        )}
      </div>
    </section>
  );
}

/** Sends animation frames and the Lab's time keys to the player, until the returned function is called. */
function drive(player: NodeRunPlayer, keyTarget: HTMLElement): () => void {
  let request = 0;
  // Each tick changes the store, which requests the next one.
  const unsubscribe = player.store.subscribe((state) => {
    cancelAnimationFrame(request);
    if (isPlaying(state)) request = requestAnimationFrame(player.tick);
  });
  const onKey = (event: KeyboardEvent): void => {
    const intents: Partial<Record<string, Intent>> = {
      " ": playIntent(player.store.getState()),
      ...(singleKeys() && { ",": { kind: "previousEvent" }, ".": { kind: "nextEvent" } }),
    };
    const intent = intents[keyOf(event)];
    if (intent === undefined || controlUsesKey(event)) return;
    event.preventDefault();
    player.dispatch(intent);
  };
  keyTarget.addEventListener("keydown", onKey);
  return () => {
    unsubscribe();
    cancelAnimationFrame(request);
    keyTarget.removeEventListener("keydown", onKey);
  };
}
