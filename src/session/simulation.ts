import type { Run, WorldEvent } from "@chronik/core/sim";
import { World } from "@chronik/core/sim";
import type { WorldView } from "@chronik/core/view";
import { Projector } from "@chronik/core/view";
import { Inspector } from "@chronik/core/view/inspector";
import * as codecs from "@chronik/core/wire/codecs";

export function createWorld(run: Run, onEvent: (event: WorldEvent) => void): World {
  return new World(run, { onEvent, keepHistory: false });
}

/** Creates a projector whose views reuse the unchanged parts of `lastView`. */
export function createProjector(lastView: WorldView | null): Projector {
  const projector = new Projector(lastView);
  projector.showInspector(new Inspector(codecs));
  return projector;
}
