/**
 * Opaque types, exported only so that a host can name them and pass them along. Their members may change in
 * any release.
 *
 * @module
 */

export type { AnsweredBy, AskedBy } from "./apis.ts";
