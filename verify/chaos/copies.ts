import { splitChance } from "../../core/sim/world/chance.ts";
import type { Profile } from "./driver.ts";
import { operator } from "./operator/profile.ts";
import { cleaning } from "./profiles.ts";
import { transactions } from "./transactions.ts";

const BASES = [cleaning, transactions, operator];
const baseOf = (seed: number): Profile => BASES[seed % BASES.length]!;

export const copies: Profile = {
  description:
    "like cleaning, transactions and operator, with Raft members that catch up in pieces",
  setUp(seed, modes) {
    const chance = splitChance(seed, "copies", 0, 0);
    const { run, ...setup } = baseOf(seed).setUp(seed, modes);
    const small = {
      fetchMaxBytes: chance.between(60, 300),
      snapshotEntries: chance.between(2, 6),
      snapshotTrailingEntries: 1,
      partitionFlushBytes: 1,
    };
    return { ...setup, run: { ...run, options: { ...run.options, ...small } } };
  },
  play: (driver) => baseOf(driver.world.run.seed).play(driver),
  check: (driver) => baseOf(driver.world.run.seed).check?.(driver) ?? null,
  moreThan: { copiesInPieces: 8, replacingCopies: 1 },
};
