import type { Action, RequestRecord, WorldEvent } from "../sim/index.ts";
import { BrokerViews } from "./cluster/brokerViews.ts";
import { DiskViews } from "./disk/diskView.ts";
import type { EventContext } from "./cluster/eventContext.ts";
import type { EventDraft } from "./narration/events/eventDraft.ts";
import type { DescribePayload } from "./cluster/requests/requestFacts.ts";
import type { FlatSuggestionView, SuggestedAction, SuggestionView } from "./model/suggestion.ts";
import type { Scene } from "./narration/status/sentence.ts";
import type { WorldView } from "./model/world.ts";
import { diskSuggestions } from "./narration/suggestions/diskSuggestion.ts";
import { NO_DISK_SUGGESTIONS, suggestionView } from "./narration/suggestions/suggestion.ts";
import type { DiskSuggestions } from "./narration/suggestions/suggestion.ts";
import { Projector as PageProjector } from "./project.ts";
import type { ClusterReaders } from "./readers.ts";

/** The kinds of actions that the user has already taken, which are not suggested again. */
export type Tried = ReadonlySet<Action["kind"]>;

/**
 * Derives the view of one world, and must receive every event of that world from the start. A new world
 * (after a seek, for example) needs a new Projector; pass it the last view so that equal parts keep their
 * identity.
 *
 *     const projector = new Projector(lastView);
 *     const world = createWorld(run, { onEvent: projector.onEvent });
 *     projector.project(world);
 */
export class Projector extends PageProjector {
  #disks = new SuggestingDiskViews();

  constructor(previous?: WorldView | null);
  /** @deprecated Pass only the previous view. */
  constructor(
    readers: ClusterReaders,
    previous: WorldView | null,
    brokers: SuggestingBrokerViews | null,
  );
  constructor(
    first: WorldView | ClusterReaders | null = null,
    previous: WorldView | null = null,
    given: SuggestingBrokerViews | null = null,
  ) {
    const brokers = given ?? new SuggestingBrokerViews();
    const shown = first !== null && "nowUs" in first ? first : previous;
    super(shown, brokers, (scene, tried) => brokers.suggest(scene, tried, this.#disks));
    super.showDisks(this.#disks);
  }

  /** @deprecated Disks are always shown. */
  override showDisks(disks: SuggestingDiskViews): void {
    this.#disks = disks;
    super.showDisks(disks);
  }
}

/** The public `DiskViews`. */
export class SuggestingDiskViews extends DiskViews {
  /** @deprecated Use `suggestion`. */
  readonly suggestions: DiskSuggestions = diskSuggestions;

  /** Returns one thing to try next, based on the actions already tried in this run. */
  suggestion(scene: Scene, tried: Tried): SuggestionView {
    return suggestionView(scene, tried, this.suggestions);
  }
}

/** The public `BaseBrokerViews`. */
export class SuggestingBrokerViews extends BrokerViews {
  suggest(scene: Scene, tried: Tried, disks: SuggestingDiskViews | null): SuggestionView {
    return disks?.suggestion(scene, tried) ?? suggestionView(scene, tried, NO_DISK_SUGGESTIONS);
  }
}

/** Actions that release 0.1.0 suggested under their own kind instead of "act". */
const OWN_KINDS: ReadonlySet<Action["kind"]> = new Set([
  "kill",
  "restart",
  "timeOut",
  "cut",
  "heal",
  "tear",
  "snapshot",
  "repair",
  "powerCut",
  "powerOn",
  "diskFault",
  "flipBit",
  "produce",
]);

/**
 * The public `BrokerViews`. It adds the members from release 0.1.0. A `Projector` still calls them, so
 * existing subclasses keep working.
 */
export class CompatibleBrokerViews extends SuggestingBrokerViews {
  /** @deprecated Use `describe`. */
  tell(
    event: WorldEvent,
    context: EventContext,
    requests: readonly RequestRecord[],
  ): EventDraft | null {
    return super.describe(event, context, requests);
  }

  override describe(...parameters: Parameters<BrokerViews["describe"]>): EventDraft | null {
    return this.tell(...parameters);
  }

  /** @deprecated Use `describePayload`. */
  readonly tellRequest: DescribePayload = (...parameters) => this.readPayload(...parameters);

  override readonly describePayload: DescribePayload = (...parameters) =>
    this.tellRequest(...parameters);

  /** @deprecated Use `DiskViews.suggestion`, whose actions have the kind "act" or "seek". */
  suggestion(scene: Scene, tried: Tried, onDisks: DiskSuggestions | null): FlatSuggestionView {
    const view = suggestionView(scene, tried, onDisks ?? NO_DISK_SUGGESTIONS);
    return { ...view, action: withOwnKind(view.action) };
  }

  override suggest(scene: Scene, tried: Tried, disks: SuggestingDiskViews | null): SuggestionView {
    // A subclass that overrides `suggestion` was written for release 0.1.0 and expects the old shape.
    if (this.suggestion !== CompatibleBrokerViews.prototype.suggestion) {
      return this.suggestion(scene, tried, disks?.suggestions ?? null) as SuggestionView;
    }
    return super.suggest(scene, tried, disks);
  }
}

function withOwnKind(suggested: SuggestedAction): FlatSuggestionView["action"] {
  if (suggested.kind !== "act" || !OWN_KINDS.has(suggested.action.kind)) return suggested;
  return { ...suggested, kind: suggested.action.kind } as FlatSuggestionView["action"];
}
