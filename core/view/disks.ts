/**
 * Deprecated: a `Projector` creates its own disk views.
 *
 * @module
 */

export {
  /** @deprecated Use `Projector` from `@chronik/core/view`, which creates its own disk views. */
  SuggestingDiskViews as DiskViews,
} from "./deprecated.ts";
