import { formatSeconds } from "@chronik/core/base";

export { formatSeconds };

/** Formats a duration: "14.9 ms" or "1.240 s". */
export function spanText(us: number): string {
  if (us >= 1_000_000) return formatSeconds(us);
  if (us >= 100_000) return `${Math.round(us / 1000)} ms`;
  return `${(us / 1000).toFixed(1)} ms`;
}

export function bytesText(bytes: number): string {
  return bytes < 10_000 ? `${bytes} B` : `${(bytes / 1000).toFixed(1)} kB`;
}
