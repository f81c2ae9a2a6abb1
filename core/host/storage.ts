/** `@chronik/core/storage`: a directory as the durable state of a Raft node or of a broker. */
export type { Index, NodeId, Term } from "../base/ids.ts";
export type {
  BrokerStorage,
  BrokerStorageOptions,
  HostedBrokerConfig,
  LoadedBroker,
} from "./storage/brokerStorage.ts";
export type { FileStorage, StorageOptions } from "./storage/fileStorage.ts";
export { openBrokerStorage, openStorage } from "./storage/openStorage.ts";
