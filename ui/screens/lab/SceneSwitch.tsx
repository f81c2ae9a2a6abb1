import { useId } from "react";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import type { SceneKind } from "../../scenes/scene.ts";
import { SCENE_KINDS, SCENE_TITLES, stageScene, useStagedScene } from "./stageChoice.ts";

/** Chooses the scene on the stage, and names what it draws. */
export function SceneSwitch() {
  const staged = useStagedScene();
  const subject = useView((state) => sceneSubject(staged, state));
  const group = useId();
  return (
    <div className="scene-switch">
      <fieldset className="segmented" aria-label="Scene">
        {SCENE_KINDS.map((kind) => (
          <label key={kind}>
            <input
              className="hidden-text"
              type="radio"
              name={group}
              checked={kind === staged}
              onChange={() => stageScene(kind)}
            />
            {SCENE_TITLES[kind]}
          </label>
        ))}
      </fieldset>
      <span className="small quiet cut-short">{subject}</span>
    </div>
  );
}

function sceneSubject(kind: SceneKind, { selectedNode, selectedPartition }: PageState): string {
  switch (kind) {
    case "cluster":
    case "transaction":
    case "group":
      return "";
    case "log":
      return "Metadata log";
    case "partition":
      return selectedPartition ?? "";
    case "disk":
    case "ready":
      return `${selectedNode}, the selected node`;
  }
}
