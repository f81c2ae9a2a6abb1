/**
 * Deprecated: a `Projector` creates its own broker views.
 *
 * @module
 */

export {
  /** @deprecated Use `Projector` from `@chronik/core/view`, which creates its own broker views. */
  CompatibleBrokerViews as BrokerViews,
  /** @deprecated Use `Projector` from `@chronik/core/view`, which creates its own broker views. */
  SuggestingBrokerViews as BaseBrokerViews,
} from "./deprecated.ts";
export type { ClientReaders, DecodeAssignment } from "./readers.ts";
