import type { Dirent } from "node:fs";

/** The write-ahead log, snapshots, and the files of a partition, which start with TOPIC-PARTITION and the topic id. */
const BROKER_FILE = /^(wal-\d+\.log$|snapshot-\d+-\d+\.snap|.+-\d+(\.g\d+(s\d+)?)?\.[0-9a-f]{8}\.)/;

export function isBrokerFile(name: string): boolean {
  return BROKER_FILE.test(name);
}

/** The sorted names of a broker's data files. Other entries, such as lost+found, are ignored. */
export function selectBrokerFiles(entries: readonly Dirent[]): string[] {
  const files = entries.filter((entry) => !entry.isDirectory() && isBrokerFile(entry.name));
  return files.map(({ name }) => name).toSorted();
}
