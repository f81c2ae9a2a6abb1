import type { RingLayout } from "../shared/geometry/ringLayout.ts";
import type { PageState } from "../page.ts";
import { Cuts } from "./Cuts.tsx";
import { LinkMarks } from "./LinkMarks.tsx";

/** Network partitions, and links that lose or delay messages. */
export function NetworkFaults({ ring, names }: { ring: RingLayout; names: readonly string[] }) {
  return (
    <>
      <LinkMarks ring={ring} names={names} />
      <Cuts ring={ring} names={names} />
    </>
  );
}

export function hasNetworkFault({ world, cutDraft }: PageState): boolean {
  if (cutDraft !== null) return true;
  return world !== null && world.cuts.length + world.links.length > 0;
}
