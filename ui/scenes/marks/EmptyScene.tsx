import type { ReactNode } from "react";
import { useSceneBox } from "../sceneBox.ts";
import { Drawing } from "./Drawing.tsx";
import { Label } from "./Label.tsx";

/** Explains why a scene has nothing to draw. */
export function EmptyScene({ words }: { readonly words: string }): ReactNode {
  const { width, height, text: em } = useSceneBox();
  return (
    <Drawing label={words}>
      <Label x={width / 2} y={height / 2} anchor="middle" width={width - 2 * em} tone="quiet" wraps>
        {words}
      </Label>
    </Drawing>
  );
}
