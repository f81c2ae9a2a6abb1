import { constants, PerformanceObserver } from "node:perf_hooks";
import type { NodeGCPerformanceDetail, PerformanceEntry } from "node:perf_hooks";
import { getHeapStatistics, setFlagsFromString } from "node:v8";

/** Older Node.js versions print an error for V8 flags that they do not recognize. */
const isNewNode = Number.parseInt(process.versions.node, 10) >= 24;
/** The garbage that may accumulate between two full collections. */
const GARBAGE_BYTES_MAX = 80_000_000;
/** With less growth, a large heap would spend most of its time in collections. */
const PERCENT_MIN = 50;
const PERCENT_MAX = isNewNode ? 200 : 400;

/**
 * Record buffers live outside the V8 heap, yet every few MB of them would trigger a garbage collection. This
 * lets a small heap grow to a multiple of its live size, and a larger one by `GARBAGE_BYTES_MAX`. Launch flags
 * can do the same, but a broker that is started without them needs 75% more CPU time for bulk writes.
 */
export function tuneHeapGrowth(): void {
  // Node.js 24 then counts the buffers toward the same limit as the heap.
  if (isNewNode) setFlagsFromString("--external-memory-accounted-in-global-limit");
  setGrowth(PERCENT_MAX);
  new PerformanceObserver((list) => {
    if (!list.getEntries().some(isFullCollection)) return;
    setGrowth((100 * GARBAGE_BYTES_MAX) / getHeapStatistics().used_heap_size);
  }).observe({ type: "gc" });
}

function isFullCollection(entry: PerformanceEntry): boolean {
  const { detail } = entry as PerformanceEntry & { readonly detail: NodeGCPerformanceDetail };
  return detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}

function setGrowth(percent: number): void {
  const limited = Math.max(PERCENT_MIN, Math.min(PERCENT_MAX, Math.round(percent)));
  setFlagsFromString(`--heap-growing-percent=${limited}`);
}
