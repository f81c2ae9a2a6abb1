import { isSameList, reuse } from "@chronik/core/view";
import type { WorldView } from "@chronik/core/view";
import { useRef } from "react";
import { useView } from "../../pageContext.ts";

/** Derives plain data from the view. The component renders only when that data changes. */
export function usePicture<Picture>(derive: (world: WorldView) => Picture): Picture | null {
  const kept = useRef<Picture | null>(null);
  const inputs = useRef<readonly unknown[]>([]);
  return useView(({ world }) => {
    // React calls a selector again after each render, and for every change of the store.
    if (isSameList(inputs.current, [world, derive])) return kept.current;
    inputs.current = [world, derive];
    kept.current = world === null ? null : reuse(kept.current, derive(world));
    return kept.current;
  });
}
