import type { ReactNode } from "react";

interface RenderErrorProps {
  readonly error: unknown;
  readonly onRetry: () => void;
  readonly onSave: () => void;
}

/** Replaces a page that failed to render. It reads no state, which could be the cause. */
export function RenderError({ error, onRetry, onSave }: RenderErrorProps): ReactNode {
  return (
    <main className="problem" role="alert">
      <p>
        <b>The page could not be drawn. Your run is kept.</b> <code>{String(error)}</code>
      </p>
      <button type="button" className="button" onClick={onRetry}>
        Try again
      </button>
      <button type="button" className="button" onClick={onSave}>
        Save the run
      </button>
    </main>
  );
}
