/**
 * Faster replacements for portable code, which work only in Node.js.
 *
 * @module
 */

import { enableCompiledFields } from "./native/compiledFields.ts";
import { enableSimdCrc32c } from "./native/simdCrc32c.ts";

export { NATIVE_CODECS } from "./native/nativeCodecs.ts";

/**
 * Speeds up checksums with WebAssembly, and Kafka's frames with generated code, for the whole process. The
 * results do not change. Call this once, before the first frame is encoded or decoded.
 */
export function enableNativeCode(): void {
  enableSimdCrc32c();
  enableCompiledFields();
}
