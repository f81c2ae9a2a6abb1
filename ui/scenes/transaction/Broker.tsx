import type { ReactNode } from "react";
import { Actionable } from "../marks/Actionable.tsx";
import { Replica } from "../marks/Replica.tsx";
import type { NodePicture } from "./transactionPicture.ts";

interface BrokerProps {
  readonly node: NodePicture | null;
  /** Completes the accessible name. */
  readonly about: string;
  /** The center. */
  readonly x: number;
  readonly y: number;
  readonly size: number;
  readonly isLeader: boolean;
}

export function Broker({ node, about, ...place }: BrokerProps): ReactNode {
  if (node === null) return null;
  const side = place.size + 6;
  return (
    <Actionable
      of={`node:${node.name}`}
      label={`${node.name}, ${about}`}
      x={place.x - side / 2}
      y={place.y - side / 2}
      width={side}
      height={side}
    >
      <Replica {...place} {...node} />
    </Actionable>
  );
}
