/**
 * Why no run takes certain branches. A key is a file, or a file and a function (`FILE#NAME`). These branches still
 * count against the coverage.
 */
export const UNREACHABLE: Readonly<Record<string, string>> = {
  "core/broker/coordinator/partitionOfKey.ts":
    "Only an earlier release creates an offsets topic without a hash, and only a crafted id has the lowest hash.",
  "core/broker/coordinator/shardLog.ts#coordinatorError":
    "The internal topics return none of the other errors of a produce request.",
  "core/broker/groups/offsetsRecord.ts":
    "Only earlier releases wrote the other formats, and no client can write a malformed record to the offsets topic.",
  "core/broker/groups/loadGroups.ts":
    "Only earlier releases wrote offsets without a topic id, and recovery stops at a corrupt batch.",
  "core/broker/groups/groupResponses.ts":
    "A group that has formed a generation has a leader and a protocol.",
};
