import { useId, useRef, useState } from "react";
import type { ComponentProps, KeyboardEvent, ReactNode, ToggleEvent } from "react";
import { keyOf } from "../../shared/keys.ts";

interface PopoverProps {
  readonly label: string;
  readonly button: ReactNode;
  readonly buttonProps?: ComponentProps<"button">;
  readonly className: string;
  readonly side: "start" | "end-side";
  /** Receives a function that closes the popover. */
  readonly children: (close: () => void) => ReactNode;
}

/** A button and the native popover that it opens. */
export function Popover({ label, button, buttonProps, className, side, children }: PopoverProps) {
  const [isOpen, setOpen] = useState(false);
  const invoker = useRef<HTMLButtonElement>(null);
  const id = useId();
  const close = (): void => document.getElementById(id)?.hidePopover();
  // A popover is rendered in the top layer, so CSS needs the button's page coordinates to position it.
  const anchor = ({ currentTarget: { style } }: ToggleEvent<HTMLElement>): void => {
    const { left = 0, right = 0, bottom = 0 } = invoker.current?.getBoundingClientRect() ?? {};
    style.setProperty("--anchor-left", `${left + scrollX}px`);
    style.setProperty("--anchor-right", `${right + scrollX}px`);
    style.setProperty("--anchor-bottom", `${bottom + scrollY}px`);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (keyOf(event) !== "Escape" || !isOpen) return;
    // Otherwise the page-wide Escape shortcut would move the focus off the button.
    event.stopPropagation();
    invoker.current?.focus();
  };
  return (
    <div className={`popover ${side}`} onKeyDown={onKeyDown}>
      <button
        ref={invoker}
        type="button"
        className={`button bare ${className}`}
        aria-label={label}
        aria-expanded={isOpen}
        popoverTarget={id}
        {...buttonProps}
      >
        {button}
      </button>
      <div
        id={id}
        popover="auto"
        className="sheet"
        role="dialog"
        aria-label={label}
        onBeforeToggle={anchor}
        onToggle={({ newState }) => setOpen(newState === "open")}
      >
        {isOpen ? children(close) : null}
      </div>
    </div>
  );
}
