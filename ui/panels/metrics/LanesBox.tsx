import type { ReactNode } from "react";
import { sceneBox, SceneBoxContext, useSceneBox } from "../../scenes/sceneBox.ts";
import type { SceneBox } from "../../scenes/sceneBox.ts";
import { useSize } from "../../shared/hooks/useSize.ts";

interface LanesBoxProps {
  /** Whether the box takes the height that the panel has left, instead of the height of its lanes. */
  readonly fills?: boolean;
  readonly children: (box: SceneBox) => ReactNode;
}

/** Gives lanes the panel's width and text size. */
export function LanesBox({ fills = false, children }: LanesBoxProps): ReactNode {
  const [ref, { width, height }] = useSize<HTMLDivElement>({ width: 0, height: 0 });
  const box = { ...sceneBox(width, 0), height: fills ? height : 0, small: useSceneBox().small };
  return (
    <div className={fills ? "metrics-lanes fills" : "metrics-lanes"} ref={ref}>
      <SceneBoxContext value={box}>{width === 0 ? null : children(box)}</SceneBoxContext>
    </div>
  );
}
