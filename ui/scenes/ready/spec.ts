/** Selects what the Ready scene shows. */
export interface ReadySpec {
  readonly kind: "ready";
  /** The node whose Ready loop is drawn. Defaults to the selected node. */
  readonly node?: string;
  /** Points out the state in which raft-rs panics, whenever the node is in it. */
  readonly showsPanic?: boolean;
}
