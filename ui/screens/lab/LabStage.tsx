import { useMemo } from "react";
import type { ReactNode } from "react";
import { Scene } from "../../scenes/Scene.tsx";
import { Sentence } from "../../stage/Sentence.tsx";
import { Stage } from "../../stage/Stage.tsx";
import { SceneSwitch } from "./SceneSwitch.tsx";
import { useStagedScene } from "./stageChoice.ts";

const NO_EARLIER = [] as const;

/** The scene switch and the chosen scene. The Lab's Cluster scene shows every message and link. */
export function LabStage({ children }: { children?: ReactNode }) {
  const kind = useStagedScene();
  // Without a focus in its spec, a scene follows the selected node and partition.
  const spec = useMemo(() => ({ kind }), [kind]);
  return (
    <>
      <SceneSwitch />
      {kind === "cluster" ? (
        <Stage>{children}</Stage>
      ) : (
        <section className="stage" aria-label="Scene">
          <Sentence />
          {children}
          <div className="staged-scene">
            <Scene spec={spec} isAnswerHidden={false} before={null} earlier={NO_EARLIER} />
          </div>
        </section>
      )}
    </>
  );
}
