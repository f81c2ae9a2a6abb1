import type { ReactNode } from "react";
import { lazyWithFallback } from "../shared/lazy.ts";
import { ClusterScene } from "./cluster/ClusterScene.tsx";
import { BoardRacks, CrowdedColumns, FoldButton } from "./lazyParts.ts";
import type { SceneProps } from "./scene.ts";
import { SceneFrame } from "./SceneFrame.tsx";

const OtherScene = lazyWithFallback(async () => (await import("./OtherScene.tsx")).OtherScene);

/** Loads all scenes, so that their first render draws them. */
export async function preloadScenes(): Promise<boolean> {
  const parts = [OtherScene, BoardRacks, CrowdedColumns, FoldButton];
  return (await Promise.all(parts.map(({ preload }) => preload()))).every(Boolean);
}

/** Draws the scene that `spec` selects. It fills its parent, which must have a size of its own. */
export function Scene(props: SceneProps): ReactNode {
  return (
    <SceneFrame kind={props.spec.kind}>
      <SelectedScene {...props} />
    </SceneFrame>
  );
}

/** Draws the scene in the enclosing `SceneBoxContext`. */
export function SelectedScene({ spec, ...props }: SceneProps): ReactNode {
  if (spec.kind === "cluster") return <ClusterScene spec={spec} {...props} />;
  return <OtherScene spec={spec} {...props} />;
}
