import type { SimWorld } from "../../faults/simWorld.ts";
import type { Profile } from "../director.ts";
import type { AnySearch, ProfileName } from "../search.ts";
import { COMPONENT_RUNS } from "./components.ts";
import { CONTROLLER } from "./controller.ts";
import { COORDINATORS } from "./coordinators.ts";
import { DISK } from "./disk.ts";
import { GROUPS } from "./groups.ts";
import { ISR } from "./isr.ts";
import { LIBRARY } from "./library.ts";
import { MEMBERSHIP } from "./membership.ts";
import { RAFT } from "./raft.ts";
import { READS } from "./reads.ts";
import { SLOW } from "./slow.ts";
import { SNAPSHOTS } from "./snapshots.ts";
import { TOPICS } from "./topics.ts";
import { TRANSACTIONS } from "./transactions.ts";

const PROFILES: Readonly<Record<ProfileName, Profile | typeof LIBRARY | typeof COMPONENT_RUNS>> = {
  raft: RAFT,
  library: LIBRARY,
  disk: DISK,
  snapshots: SNAPSHOTS,
  membership: MEMBERSHIP,
  reads: READS,
  isr: ISR,
  topics: TOPICS,
  controller: CONTROLLER,
  transactions: TRANSACTIONS,
  groups: GROUPS,
  coordinators: COORDINATORS,
  slow: SLOW,
  components: COMPONENT_RUNS,
};

export const PROFILE_NAMES = Object.keys(PROFILES) as readonly ProfileName[];

/** The page can show only the runs of these. */
export const CLUSTER_PROFILES: readonly ProfileName[] = PROFILE_NAMES.filter(
  (name) => PROFILES[name].kind === undefined,
);

/** A profile only ever meets the worlds that it creates, so callers need not know their type. */
export function profileOf(name: AnySearch["profile"]): Profile<SimWorld> {
  if (typeof name === "object") return name;
  if (PROFILE_NAMES.includes(name)) return PROFILES[name] as unknown as Profile<SimWorld>;
  throw new RangeError(`Unknown profile "${name}". Use one of ${PROFILE_NAMES.join(", ")}.`);
}
