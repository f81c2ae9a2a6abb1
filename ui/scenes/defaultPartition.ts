import { isInternal } from "../controls/command/partitionCommands.ts";
import type { PageState } from "../page.ts";

/** The partition that a scene draws if its spec names none. */
export const defaultPartition = ({
  world,
  selectedPartition,
  lesson,
  route,
}: PageState): string | null =>
  (lesson === null || route.screen === "lab" ? selectedPartition : null) ??
  world?.partitionNames.find((name) => !isInternal(name)) ??
  null;

export const defaultTopic = (state: PageState): string | null =>
  state.world?.partitions[defaultPartition(state) ?? ""]?.topic ?? null;
