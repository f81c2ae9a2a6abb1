import { BROKER_MUTANTS } from "./broker.ts";
import { COORDINATOR_MUTANTS } from "./coordinators.ts";
import { MEMBER_MUTANTS } from "./member.ts";
import type { Mutant } from "./mutant.ts";
import { RAFT_MUTANTS } from "./raft.ts";
import { WAL_MUTANTS } from "./wal.ts";

/**
 * Written without knowledge of the explorer, which has since been improved to find them. Do not replace a bug
 * because the explorer misses it.
 */
export const MUTANTS: readonly Mutant[] = [
  ...RAFT_MUTANTS,
  ...WAL_MUTANTS,
  ...BROKER_MUTANTS,
  ...COORDINATOR_MUTANTS,
  ...MEMBER_MUTANTS,
];
