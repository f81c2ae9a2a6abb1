import type { NodeId } from "../base/ids.ts";

/** A running timeout of a broker. `atUs` is on the broker's clock, and the first tick after it handles the expiry. */
export type Deadline = { readonly atUs: number; readonly timeoutUs: number } & (
  | { readonly kind: "brokerSession"; readonly broker: NodeId }
  | { readonly kind: "transaction"; readonly transactionalId: string }
);
