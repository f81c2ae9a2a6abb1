import type { ClusterMetadata, NodeMetadata } from "../../../metadata/index.ts";

/** A broker id's state in the metadata. Unlike a list of brokers, it follows moves and removals. */
export interface Registration {
  readonly id: number;
  readonly brokerEpoch: number;
  /** The inter-broker address at the last registration; "" if there was none. */
  readonly address: string;
  /** True from the broker's removal until a successor registers, which may be on another host. */
  readonly isVacant: boolean;
}

export function registrationsOf(nodes: ClusterMetadata["nodes"]): Registration[] {
  const isVacant = ({ state, diskId, isReplacing }: NodeMetadata): boolean =>
    state !== "member" && diskId === undefined && isReplacing !== true;
  return Array.from(nodes.values(), (node) => ({
    id: node.node,
    brokerEpoch: node.brokerEpoch,
    address: node.peerAddress ?? "",
    isVacant: isVacant(node),
  }));
}

/** The well-formed registrations in another broker's description. */
export function readRegistrations(registrations: unknown, idMax: number): Registration[] {
  if (!Array.isArray(registrations)) return [];
  return registrations.filter((one): one is Registration => {
    const { id, brokerEpoch, address, isVacant } = Object(one) as Registration;
    const isId = Number.isInteger(id) && id >= 1 && id <= idMax;
    return (
      isId &&
      Number.isInteger(brokerEpoch) &&
      typeof address === "string" &&
      typeof isVacant === "boolean"
    );
  });
}

/**
 * A vacant id rejoins without `add-node`, so its successor must know most of the members. One wrong address
 * therefore cannot lead it into another cluster.
 */
export function knowsMajority(
  registrations: readonly Registration[],
  isKnown: (member: Registration) => boolean,
): boolean {
  const members = registrations.filter(({ isVacant }) => !isVacant);
  return 2 * members.filter(isKnown).length > members.length;
}
