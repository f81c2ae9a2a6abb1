/**
 * Worlds with compression codecs, and the simulated clients for use outside a world.
 *
 * @module
 */

export { createWorld, replay } from "../world/world.ts";
export { refusalOf, takeAction } from "../actions/actions.ts";
export { createClients } from "../clients/clients.ts";
export type { SocketAnswer } from "../clients/clientSide.ts";
export { HistoryLog } from "../clients/historyLog.ts";
export { decodeAssignment } from "../clients/consumerProtocol.ts";
export type { Assignment } from "../clients/consumerProtocol.ts";
export { partitionOfKey } from "../wire/partitioner.ts";
