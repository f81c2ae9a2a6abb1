const LOG_LINES_MAX = 20;
const LOG_SPAN_MS = 10_000;

/** Logs at most 20 lines in ten seconds and counts the rest, because anyone who can connect can trigger them. */
export function rateLimitedLog(log: (text: string) => void): (text: string) => void {
  let sinceMs = 0;
  let count = 0;
  return (text) => {
    const nowMs = performance.now();
    if (nowMs >= sinceMs + LOG_SPAN_MS) {
      if (count > LOG_LINES_MAX)
        log(`Suppressed ${count - LOG_LINES_MAX} more connection log lines.`);
      sinceMs = nowMs;
      count = 0;
    }
    if (++count <= LOG_LINES_MAX) log(text);
  };
}
