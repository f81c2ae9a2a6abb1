import type { WorldView } from "@chronik/core/view";
import { useRef } from "react";
import { useView } from "../../pageContext.ts";
import { isPlaying } from "../isPlaying.ts";

/** The world, updated only at intervals of real time during playback. */
export function useSampledWorld(intervalUs: number): WorldView | null {
  const kept = useRef<WorldView | null>(null);
  return useView((state) => {
    const { world, playback } = state;
    const ageUs = Math.abs((world?.nowUs ?? Infinity) - (kept.current?.nowUs ?? -Infinity));
    if (!isPlaying(state) || ageUs >= playback.speed * intervalUs) kept.current = world;
    return kept.current;
  });
}
