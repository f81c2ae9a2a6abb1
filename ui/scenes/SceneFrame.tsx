import { useMemo } from "react";
import type { ReactNode } from "react";
import { useView } from "../pageContext.ts";
import { isOnStage } from "../route.ts";
import { useSize } from "../shared/hooks/useSize.ts";
import type { SceneSpec } from "./scene.ts";
import { sceneBox, SceneBoxContext } from "./sceneBox.ts";

interface SceneFrameProps {
  readonly kind: SceneSpec["kind"];
  readonly children: ReactNode;
}

/** Measures the box of a scene. It fills its parent, which must have a size of its own. */
export function SceneFrame({ kind, children }: SceneFrameProps): ReactNode {
  const isStage = useView(isOnStage);
  const hasWorld = useView((state) => state.world !== null);
  const [ref, { width, height }] = useSize<HTMLDivElement>({ width: 0, height: 0 });
  const box = useMemo(
    () => sceneBox(width, height, isStage ? wallScale() : null),
    [width, height, isStage],
  );
  return (
    <div className="scene-view" data-scene={kind} ref={ref}>
      <SceneBoxContext value={box}>
        {hasWorld && width > 0 && height > 0 ? children : null}
      </SceneBoxContext>
    </div>
  );
}

const STAGE_MIN = { width: 1000, height: 560 };

/** The value of `--wall` in storyTokens.css; null for a stage on a phone or tablet, which keeps its usual type. */
export function wallScale(): number | null {
  if (innerWidth < STAGE_MIN.width || innerHeight < STAGE_MIN.height) return null;
  return Math.max(1, Math.min(innerWidth / 1280, innerHeight / 720));
}
