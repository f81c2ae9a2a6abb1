import { useMemo } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { isOnStage } from "../../route.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { SceneBoxContext, textSize, useSceneBox } from "../sceneBox.ts";

interface FootedProps {
  readonly footer: ReactNode;
  /** The limits of the drawing's height, in em. A box that is too low for the minimum scrolls. */
  readonly heightMin: number;
  readonly heightMax?: number;
  readonly children: ReactNode;
}

/** A drawing above a footer of flowing text, which takes the height that it needs. */
export function Footed(props: FootedProps): ReactNode {
  const { footer, heightMin, heightMax = Infinity, children } = props;
  const box = useSceneBox();
  // A projector must not show a scrollbar for the frame in which the footer grows.
  const [ref, size] = useSize<HTMLDivElement>({ width: 0, height: 0 }, useView(isOnStage));
  const room = box.height - size.height - 1;
  const height = Math.floor(Math.max(heightMin * box.text, Math.min(heightMax * box.text, room)));
  const rest = useMemo(() => ({ ...box, height }), [box, height]);
  return (
    <div className="scene-footed">
      <SceneBoxContext value={rest}>{children}</SceneBoxContext>
      <div className="scene-footer" style={textSize(box.text)} ref={ref}>
        {footer}
      </div>
    </div>
  );
}
