import type { ReactNode } from "react";
import { useSceneBox } from "../sceneBox.ts";
import { Drawing } from "./Drawing.tsx";
import { Label } from "./Label.tsx";
import { wrapped } from "./textWidth.ts";

/** Explains why a scene has nothing to draw. */
export function EmptyScene({ words }: { readonly words: string }): ReactNode {
  const { width, height, text: em } = useSceneBox();
  return (
    <Drawing label={words}>
      {wrapped(words, width - 2 * em, em).map((line, at) => (
        <Label key={line} x={width / 2} y={height / 2 + 1.4 * em * at} anchor="middle" tone="quiet">
          {line}
        </Label>
      ))}
    </Drawing>
  );
}
