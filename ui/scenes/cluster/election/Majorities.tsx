import type { ReactNode } from "react";
import type { RingLayout } from "../clusterLayout.ts";
import type { Tally } from "./tallies.ts";

interface MajoritiesProps {
  readonly layout: RingLayout;
  readonly names: readonly string[];
  readonly tallies: readonly Tally[];
}

/** A band around the nodes of each tally, in the color of its slots. */
export function Majorities({ layout, names, tallies }: MajoritiesProps): ReactNode {
  return tallies.map(({ title, slots }) => {
    const seats = slots.flatMap(({ name }) => layout.seats[names.indexOf(name)] ?? []);
    return (
      <path
        key={title}
        className={`cluster-majority is-${slots[0]?.look}`}
        strokeWidth={2 * layout.outline + 6}
        d={`M${seats.map(({ x, y }) => `${x} ${y}`).join("L")}`}
      />
    );
  });
}
