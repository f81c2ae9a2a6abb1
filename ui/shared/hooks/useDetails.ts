import type { LookedAt } from "@chronik/core/view";
import { useEffect } from "react";
import { usePage, useView } from "../../pageContext.ts";

/** A scene and a panel can show the same details, which must stay until both are gone. */
const viewerCounts = new Map<keyof LookedAt, number>();

/**
 * Requests the large details of a disk or partition only while a panel shows them. The previous details stay
 * until the new ones arrive.
 */
export function useDetails<At extends keyof LookedAt>(at: At, what: LookedAt[At]): void {
  const { dispatch } = usePage();
  // A session that restarted after a failure must be sent the request again.
  const isReady = useView((state) => state.boot === "ready");
  useEffect(() => {
    if (isReady) dispatch({ kind: "lookAt", what: { [at]: what } });
  }, [dispatch, at, what, isReady]);
  useEffect(() => {
    viewerCounts.set(at, (viewerCounts.get(at) ?? 0) + 1);
    return () => {
      const left = viewerCounts.get(at)! - 1;
      viewerCounts.set(at, left);
      if (left === 0) dispatch({ kind: "lookAt", what: { [at]: null } });
    };
  }, [dispatch, at]);
}
