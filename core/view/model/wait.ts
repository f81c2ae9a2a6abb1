import type { TimerView } from "./node.ts";
import type { RichText } from "./text.ts";

/** A running timer that holds up the cluster. It is a state and no prediction, because a fault can still reset it. */
export interface WaitView {
  readonly kind:
    | "election"
    | "brokerSession"
    | "replicaLag"
    | "request"
    | "rebalanceDelay"
    | "memberSession"
    | "memberHeartbeat"
    | "transaction";
  /** The node on which the timer is drawn: the one that is awaited, or else the one that keeps the timer. */
  readonly node: string;
  readonly timer: TimerView;
  /** Precedes the time that is left, as in "n2's session expires in". */
  readonly label: RichText;
  /** The headline that names the blocked partition, group or client (see `SentenceView`). */
  readonly what: RichText;
  readonly why: RichText;
  readonly subject: string;
}
