/**
 * Opaque types that a host only passes between parts of the package. Their names are public, but their
 * structure may change in any release.
 *
 * @module
 */

export type { Row, ValueOf } from "./topicOptions.ts";
