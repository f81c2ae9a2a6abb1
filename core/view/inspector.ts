/**
 * Describes one request in detail: its frames, and the steps that its record went through.
 *
 * @module
 */

export { Inspector } from "./inspector/inspector.ts";
export { RequestTracer } from "./inspector/requestTracer.ts";
export type { ErrorReaders, FrameReaders } from "./readers.ts";
