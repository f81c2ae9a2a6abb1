import { choice, integer, list, optional, text, withRule } from "../base/field.ts";
import type { Field } from "../base/field.ts";
import { nodeNames } from "../base/format.ts";
import { CLIENTS_MAX, NODES_MAX } from "../machines/options/runOptions.ts";

/** Fields shared by several actions. */

export const node: Field<number> = integer(1, NODES_MAX, "n");
export const nodes: Field<readonly number[]> = list(node, "a list of nodes");

/** The start of an error about a list of nodes: "n2 and n5 are". */
export const namesAre = (nodes: readonly number[]): string =>
  `${nodeNames(nodes)} ${nodes.length === 1 ? "is" : "are"}`;

export const acks: Field<0 | 1 | -1> = choice({ "0": 0, "1": 1, all: -1 });

export const groupProtocol = optional(choice({ classic: "classic", consumer: "consumer" }));

export const onOff: Field<boolean> = choice({ on: true, off: false });

const LATENCY_MAX_US = 10_000_000;
export const latencyUs = (minUs: number): Field<number> => integer(minUs, LATENCY_MAX_US);

/** The client number of a producer or consumer. Number 1 is reserved for the interactive client. */
export const program: Field<number> = withRule(
  integer(2, CLIENTS_MAX, "c"),
  (min, max) => `Producers and consumers must be numbered c${min} to c${max}.`,
);

/** The name of a partition in "raft" mode. */
export const raftGroup: Field<string> = text(
  (name) => /^[\w.-]{1,249}-\d{1,9}$/.test(name),
  'a partition, such as "orders-0"',
);

/** Selects a partition's Raft group instead of the metadata's. */
export const optionalGroup = optional(raftGroup);
