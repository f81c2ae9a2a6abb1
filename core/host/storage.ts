/**
 * A Raft `Storage` in a directory, built on the broker's write-ahead log. Requires Node.js.
 *
 * @module
 */

export type { Index, NodeId, Term } from "../base/ids.ts";
export type {
  BrokerStorage,
  BrokerStorageOptions,
  HostedBrokerConfig,
  LoadedBroker,
} from "./storage/brokerStorage.ts";
export type { FileStorage, StorageOptions } from "./storage/fileStorage.ts";
export { openBrokerStorage, openStorage } from "./storage/openStorage.ts";
