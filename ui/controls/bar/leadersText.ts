import type { PageState } from "../../page.ts";

/** For example "n3" or "n3, n2 of term 1". A stale leader is listed until it learns of a newer term. */
export function leadersText({ world }: Pick<PageState, "world">): string {
  if (world === null) return "";
  const { leader } = world.summary;
  const old = world.nodeNames.flatMap((name) => {
    const { role, term } = world.nodes[name]!;
    return role === "leader" && name !== leader ? `${name} of term ${term}` : [];
  });
  return (leader === null ? old : [leader, ...old]).join(", ");
}
