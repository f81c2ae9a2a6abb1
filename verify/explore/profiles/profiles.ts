import type { Profile } from "../../../core/explore/director.ts";
import type { SimWorld } from "../../../core/explore/faults/simWorld.ts";
import { Explorer, WORKSHOP_PROFILES } from "../../../core/explore/index.ts";
import type { ProfileName, Search } from "../../../core/explore/index.ts";
import { diskRound } from "../../../core/explore/profiles/disk.ts";
import { profileOf } from "../../../core/explore/profiles/profiles.ts";
import { audited } from "./audited.ts";
import { BACKUPS } from "./backups.ts";
import { CONSUMERS } from "./consumers.ts";
import { CONTROLLER } from "./controller.ts";
import { COORDINATORS } from "./coordinators.ts";
import { DEFAULTS } from "./defaults.ts";
import { GROUPS } from "./groups.ts";
import { LIBRARY } from "./library.ts";
import { LONG_PROFILES } from "./long/long.ts";
import type { LongProfileName } from "./long/long.ts";
import { MEMBER } from "./member.ts";
import { MIN_ISR } from "./minIsr.ts";
import { MOVES } from "./moves.ts";
import { OBSERVERS } from "./observers.ts";
import { QUIESCENCE } from "./quiescence.ts";
import { SLOW } from "./slow.ts";

const PROFILES = {
  raft: audited(WORKSHOP_PROFILES.raft),
  disk: audited({ ...WORKSHOP_PROFILES.disk, round: diskRound(1) }, 1),
  snapshots: audited(WORKSHOP_PROFILES.snapshots, 4),
  membership: audited(WORKSHOP_PROFILES.membership),
  reads: audited(WORKSHOP_PROFILES.reads),
  isr: audited(WORKSHOP_PROFILES.isr, 4),
  topics: audited(WORKSHOP_PROFILES.topics, 5),
  transactions: audited(WORKSHOP_PROFILES.transactions, 4),
  library: LIBRARY,
  member: MEMBER,
  controller: audited(CONTROLLER),
  groups: audited(GROUPS),
  coordinators: audited(COORDINATORS),
  moves: audited(MOVES),
  slow: audited(SLOW),
  quiescence: audited(QUIESCENCE),
  observers: audited(OBSERVERS),
  minIsr: audited(MIN_ISR),
  backups: audited(BACKUPS),
  consumers: audited(CONSUMERS),
  defaults: audited(DEFAULTS),
};

/** The profiles of short runs, on which the explorer is measured. */
export const PROFILE_NAMES = Object.keys(PROFILES) as readonly ProfileName[];
export const LONG_PROFILE_NAMES = Object.keys(LONG_PROFILES) as readonly LongProfileName[];

export interface NamedSearch extends Omit<Search, "profile"> {
  readonly profile: ProfileName | LongProfileName;
}

export const isLong = (name: string): name is LongProfileName => Object.hasOwn(LONG_PROFILES, name);

export const findProfile = (name: NamedSearch["profile"]): Profile<SimWorld> =>
  profileOf(name as ProfileName, { ...PROFILES, ...LONG_PROFILES });

/** Unlike `new Explorer`, this also knows the profiles that the Workshop lacks. */
export const explorerOf = (search: NamedSearch): Explorer =>
  new Explorer({ ...search, profile: findProfile(search.profile) });
