import type { LoadFailure } from "../../page.ts";
import { useView } from "../../pageContext.ts";

/** Every chunk that failed listens for this event. */
const retryAll = (): boolean => dispatchEvent(new Event("online"));

const MESSAGES: Readonly<Record<LoadFailure, string>> = {
  unreachable: "Could not load this part of the page: the server is not responding.",
  "new release": "A new release is available. Reload to continue.",
  unknown: "Could not load this part of the page. Try again, or reload.",
};

/** Replaces a screen that failed to load. `failure` is null during a retry. */
export function LoadError({ failure }: { failure: LoadFailure | null }) {
  const isSaved = useView((state) => state.isKept);
  const isOutdated = failure === "new release";
  return (
    <div className="problem" role="alert">
      {failure === null ? (
        <p className="small quiet">Loading…</p>
      ) : (
        <p className="small quiet">
          {MESSAGES[failure]}
          {isSaved && failure !== "unreachable" ? " Your run is saved. " : " "}
          <button
            type="button"
            className="button small-button"
            onClick={isOutdated ? () => location.reload() : retryAll}
          >
            {isOutdated ? "Reload" : "Try again"}
          </button>
        </p>
      )}
    </div>
  );
}

/**
 * Script names differ between releases, so fetching the page again shows whether there is a new release. If
 * there is none, the browser may have cached the failed import, as Firefox did before version 155.
 */
export async function diagnoseLoadFailure(): Promise<LoadFailure> {
  const response = await fetch(location.pathname, { cache: "no-store" }).catch(() => null);
  if (response?.ok !== true) return "unreachable";
  const script = document.querySelector("script[type=module]")?.getAttribute("src") ?? "";
  return (await response.text()).includes(script) ? "unknown" : "new release";
}
