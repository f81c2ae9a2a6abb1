import type { SceneKind } from "../../scenes/scene.ts";
import { storedChoice } from "../../shared/storedChoice.ts";

export const SCENE_TITLES: Readonly<Record<SceneKind, string>> = {
  cluster: "Cluster",
  log: "Log",
  partition: "Partition",
  disk: "Disk",
  ready: "Ready",
  transaction: "Transaction",
  group: "Group",
};

export const SCENE_KINDS = Object.keys(SCENE_TITLES) as readonly SceneKind[];

/** The scene on the Lab's stage. It is kept across runs and visits. */
export const { use: useStagedScene, set: stageScene } = storedChoice("chronik.scene", SCENE_KINDS);
