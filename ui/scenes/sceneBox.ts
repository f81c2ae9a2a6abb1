import { createContext, useContext } from "react";
import type { CSSProperties } from "react";
import { sceneBox } from "./textSizes.ts";
import type { SceneBox } from "./textSizes.ts";

export { sceneBox };
export type { SceneBox };

/** The default lets a panel use the marks outside a scene. */
export const SceneBoxContext = createContext<SceneBox>(sceneBox(0, 0));

export const useSceneBox = (): SceneBox => useContext(SceneBoxContext);

/** Passes a text size that a scene's layout has computed to the style sheet. */
export const textSize = (pixels: number): CSSProperties =>
  ({ "--text-size": `${pixels}px` }) as CSSProperties;
