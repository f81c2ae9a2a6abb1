/** Kafka's default retention.ms, which is seven days. */
export const RETENTION_DEFAULT_MS = 604_800_000;
export const RETENTION_MIN_MS = 1_000;

/**
 * The topic options for a retention time, as in `CreateTopicOperation.configs`. Brokers delete only whole segments, and a
 * busy topic's last segment never expires, so a segment must span much less than the retention.
 */
export function retentionConfigs(retentionMs: number): string {
  const isDefault = retentionMs === RETENTION_DEFAULT_MS;
  const segmentMs = isDefault ? retentionMs : Math.ceil(retentionMs / 3);
  return `retention.ms=${retentionMs} segment.ms=${segmentMs}`;
}
