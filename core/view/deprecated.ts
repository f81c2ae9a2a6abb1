import type { Action, RequestRecord, WorldEvent } from "../sim/index.ts";
import { BrokerViews } from "./cluster/brokerViews.ts";
import type { DiskViews } from "./disk/diskView.ts";
import type { EventContext } from "./cluster/eventContext.ts";
import type { EventDraft } from "./narration/events/eventDraft.ts";
import type { DescribePayload } from "./cluster/requests/requestFacts.ts";
import type { FlatSuggestionView, SuggestedAction, SuggestionView } from "./model/suggestion.ts";
import type { Scene } from "./narration/status/sentence.ts";
import { NO_DISK_SUGGESTIONS, suggestionView } from "./narration/suggestions/suggestion.ts";
import type { DiskSuggestions } from "./narration/suggestions/suggestion.ts";

/** The kinds of actions that the user has already taken, which are not suggested again. */
export type Tried = ReadonlySet<Action["kind"]>;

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
export class CompatibleBrokerViews extends BrokerViews {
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

  override suggest(scene: Scene, tried: Tried, disks: DiskViews | null): SuggestionView {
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
