import { CommandError } from "../../terminal/commandError.ts";

/** The broker must not start from its data directory. The message names the cause and the fix. */
export class DataDirectoryError extends CommandError {}

/** The fix for each error, in terms of the caller's own options. */
export interface Advice {
  readonly inUse: string;
  readonly otherBroker: string;
  /** The log was written by another broker, or with other voters. */
  readonly otherLog: string;
  readonly wasStandalone: string;
  readonly wasMember: string;
}
