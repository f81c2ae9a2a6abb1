/**
 * Deprecated: a `Projector` creates its own broker views.
 *
 * @module
 */

export {
  /** @deprecated Use `Projector` from `@chronik/core/view`, which creates its own broker views. */
  CompatibleBrokerViews as BrokerViews,
} from "./deprecated.ts";
export {
  /** @deprecated Use `Projector` from `@chronik/core/view`, which creates its own broker views. */
  BrokerViews as BaseBrokerViews,
} from "./cluster/brokerViews.ts";
export type { ClientReaders, DecodeAssignment } from "./readers.ts";
