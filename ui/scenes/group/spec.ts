/** Selects what the Group scene draws: a timeline of partition owners for each group that reads a topic. */
export interface GroupSpec {
  readonly kind: "group";
  /** Default: the topic of the selected partition, or the first one. */
  readonly topic?: string;
}
