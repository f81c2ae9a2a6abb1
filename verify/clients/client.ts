/** The producer's acks setting, or "idempotent" for an idempotent producer. */
export type Guarantee = "0" | "1" | "all" | "idempotent";

export type Task =
  | { readonly task: "metadata" }
  | { readonly task: "create"; readonly topic: string; readonly partitions: number }
  | {
      readonly task: "produce";
      readonly topic: string;
      readonly guarantee: Guarantee;
      readonly value: string;
    }
  /** Writes the value "aborted" in a transaction that it aborts, and then "committed" in one that it commits. */
  | { readonly task: "transact"; readonly topic: string }
  /** Prints `count` committed values, one per line, and commits their offsets. */
  | {
      readonly task: "consume";
      readonly topic: string;
      readonly group: string;
      readonly count: number;
      /** The consumer's group.protocol. */
      readonly protocol: "classic" | "consumer";
    }
  /** Prints the topics, the groups and this group's state on separate lines, then deletes the topic. */
  | { readonly task: "administer"; readonly topic: string; readonly group: string };

/** A task and the cluster to run it against. Each job runs in its own process. */
export type Job = Task & { readonly brokers: readonly string[] };

export interface Command {
  readonly file: string;
  readonly args: readonly string[];
  /** Text to write to standard input. */
  readonly input?: string;
  readonly cwd?: string;
  /** Variables to add to this process's environment. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface Client {
  readonly name: string;
  readonly version: string;
  /** @throws UnsupportedError if the client does not support the job. */
  command(job: Job): Command;
}

/** A client that is not installed and could not be installed. */
export interface MissingClient {
  readonly name: string;
  readonly reason: string;
}

/** Thrown when a client does not support a job. The check is skipped rather than failed. */
export class UnsupportedError extends Error {}

/** Creates a client backed by a program that takes the job as a JSON argument. */
export function programClient(
  name: string,
  version: string,
  file: string,
  ...args: readonly string[]
): Client {
  return { name, version, command: (job) => ({ file, args: [...args, JSON.stringify(job)] }) };
}
