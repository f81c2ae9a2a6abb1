import type { Profile } from "../../../core/sim/explore/director.ts";
import type { SimWorld } from "../../../core/sim/explore/faults/simWorld.ts";
import { Explorer, WORKSHOP_PROFILES } from "../../../core/sim/explore/index.ts";
import type { ProfileName, Search } from "../../../core/sim/explore/index.ts";
import { profileOf } from "../../../core/sim/explore/profiles/profiles.ts";
import { CONTROLLER } from "./controller.ts";
import { COORDINATORS } from "./coordinators.ts";
import { DEFAULTS } from "./defaults.ts";
import { GROUPS } from "./groups.ts";
import { LIBRARY } from "./library.ts";
import { MEMBER } from "./member.ts";
import { MOVES } from "./moves.ts";
import { QUIESCENCE } from "./quiescence.ts";
import { SLOW } from "./slow.ts";

const PROFILES = {
  ...WORKSHOP_PROFILES,
  library: LIBRARY,
  member: MEMBER,
  controller: CONTROLLER,
  groups: GROUPS,
  coordinators: COORDINATORS,
  moves: MOVES,
  slow: SLOW,
  quiescence: QUIESCENCE,
  defaults: DEFAULTS,
};

export const PROFILE_NAMES = Object.keys(PROFILES) as readonly ProfileName[];

export const findProfile = (name: ProfileName): Profile<SimWorld> => profileOf(name, PROFILES);

/** Unlike `new Explorer`, this also knows the profiles that the Workshop lacks. */
export const explorerOf = (search: Search): Explorer =>
  new Explorer({ ...search, profile: findProfile(search.profile) });
