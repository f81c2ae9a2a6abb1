/**
 * Node.js flags for a broker process, as in docs/broker-memory.md. Record buffers live outside the V8 heap, yet
 * every few MB of them would trigger a full collection of a small heap. A large heap must not grow much.
 */
export const BROKER_HEAP_FLAGS: readonly string[] = [
  "--initial-old-space-size=100",
  "--heap-growing-percent=50",
];
