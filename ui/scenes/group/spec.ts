/** Selects what the Group scene draws: the offsets and owners of one group's partitions, or of each group of a topic. */
export interface GroupSpec {
  readonly kind: "group";
  /** Draws only this group, with every topic that it reads. */
  readonly group?: string;
  /** Default: the topic of the selected partition, or the first one. */
  readonly topic?: string;
}
