/** `@chronik/core/storage`: a Raft `Storage` in a directory, built on the broker's write-ahead log. */
export type { Index, NodeId, Term } from "../base/ids.ts";
export type { FileStorage, StorageOptions } from "./storage/fileStorage.ts";
export { openStorage } from "./storage/openStorage.ts";
