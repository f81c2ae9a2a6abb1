import { RELEASE } from "@chronik/core/sim";
import type { ProblemState } from "../../ui/page.ts";
import type { Opening } from "./openRequest.ts";
import type { Frame } from "../session/protocol.ts";
import { parseOrigin } from "./origin.ts";

/** Returns advice if an unreadable link or file comes from a later release. */
export function newerReleaseAdvice(head: unknown): string | undefined {
  const { release } = Object(head) as { readonly release?: unknown };
  if (typeof release !== "string" || !parseOrigin(release).ok || !isLater(release))
    return undefined;
  return `Release ${release} created it, but this is release ${RELEASE}. Open it in the newer release.`;
}

/** A warning if the run's trace differs from the sender's; null if it matches or cannot be compared. */
export function otherCourse(
  { origin, viewAtUs }: Opening,
  { nowUs, halted, traceHash }: Pick<Frame, "nowUs" | "halted" | "traceHash">,
): ProblemState | null {
  if (origin === undefined || origin.traceHash === "" || origin.traceHash === traceHash)
    return null;
  // The user may have canceled the replay before it reached that time.
  if (nowUs !== viewAtUs && !halted) return null;
  return {
    title: "This run plays out differently here than when it was shared.",
    detail: remedy(origin.release),
  };
}

function remedy(release: string): string {
  if (release === RELEASE) {
    return `It was edited by hand, or shared from a development build of release ${RELEASE}.`;
  }
  const origin = `It was shared from release ${release}, and this is release ${RELEASE}.`;
  return isLater(release)
    ? `${origin} Open it in the newer release.`
    : `${origin} To see the original, run "npm start -- --release ${release}" in a clone of the repository.`;
}

const isLater = (release: string): boolean =>
  release.localeCompare(RELEASE, "en", { numeric: true }) > 0;
