import { refOf } from "../../shared/brush.ts";
import { openOverlay } from "./overlay.ts";

const HELD_MS = 500;
/** Tolerance for finger movement. */
const STILL_PX = 10;

/** Opens an object's menu if `press` turns into a long press. */
export function awaitLongPress(press: PointerEvent): void {
  const ref = refOf(press.target);
  if (press.pointerType === "mouse" || !press.isPrimary || ref === null) return;
  const { clientX, clientY } = press;
  const listeners = new AbortController();
  const { signal } = listeners;
  const at = new DOMRectReadOnly(clientX, clientY, 0, 0);
  const open = (): void => {
    openOverlay({ kind: "menu", ref, at });
    preventTap();
  };
  const timer = setTimeout(open, HELD_MS);
  const end = (): void => {
    clearTimeout(timer);
    listeners.abort();
  };
  const onMove = (event: PointerEvent): void => {
    if (Math.hypot(event.clientX - clientX, event.clientY - clientY) > STILL_PX) end();
  };
  document.addEventListener("pointermove", onMove, { signal });
  const onUp = ({ timeStamp }: PointerEvent): void => {
    end();
    // On a busy page, the press and the release can be delivered together, before the timer fires.
    if (timeStamp - press.timeStamp >= HELD_MS) open();
  };
  document.addEventListener("pointerup", onUp, { signal });
  document.addEventListener("pointercancel", end, { signal });
}

/** Lifting the finger would otherwise click the object, which selects it and takes the focus from its menu. */
function preventTap(): void {
  const listeners = new AbortController();
  const { signal } = listeners;
  const prevent = (event: TouchEvent): void => {
    if (event.cancelable) event.preventDefault();
  };
  document.addEventListener("touchend", prevent, { signal });
  document.addEventListener("pointerdown", () => listeners.abort(), { signal });
}
