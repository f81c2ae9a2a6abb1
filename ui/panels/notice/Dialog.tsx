import type { ReactNode } from "react";
import { Icon } from "../../shared/glyph/Icon.tsx";

interface DialogProps {
  /** The accessible name of the dialog, also used in its close button. */
  readonly name: string;
  readonly title: string;
  readonly className?: string;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/** A non-modal dialog; the simulation keeps running. It takes the focus so that Tab moves into it. */
export function Dialog({ name, title, className = "", onClose, children }: DialogProps) {
  return (
    <div
      ref={takeFocus}
      className={`sheet help ${className}`}
      role="dialog"
      aria-label={name}
      tabIndex={-1}
    >
      <div className="panel-head">
        <h2>{title}</h2>
        <button
          type="button"
          className="button bare icon-only end"
          aria-label={`Close ${name.toLowerCase()}`}
          onClick={onClose}
        >
          <Icon name="bad" />
        </button>
      </div>
      {children}
    </div>
  );
}

function takeFocus(dialog: HTMLElement | null): void {
  dialog?.focus();
}
