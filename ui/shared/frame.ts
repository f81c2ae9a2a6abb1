/** The page may be in an iframe, whose parent keeps the focus and whose sandbox may block a control. */

export const isFramed = (): boolean => globalThis.top !== globalThis.window;

/** Both focusing and scrolling would move the surrounding page before the user has entered the frame. */
const isEntered = (): boolean => !isFramed() || document.hasFocus();

export function takeFocus(element: HTMLElement | null): void {
  if (isEntered()) element?.focus({ preventScroll: true });
}

export function reveal(
  element: Element | null | undefined,
  behavior: ScrollBehavior = "auto",
): void {
  if (isEntered()) element?.scrollIntoView({ block: "nearest", behavior });
}

let blocked: (what: string, url: string) => void;

/** Calls `report` with the name of a blocked action, and the URL at which it works. */
export function watchSandbox(report: typeof blocked): void {
  blocked = report;
  if (!isFramed()) return;
  addEventListener("click", (event) => {
    const link = (event.target as Element).closest<HTMLAnchorElement>("a[target=_blank]");
    if (link === null) return;
    event.preventDefault();
    openTab(link.href);
  });
}

export function openTab(url: string): void {
  // With "noopener", the result would not show whether the tab was blocked.
  const tab = open(url);
  if (tab === null) blocked("new tabs", url);
  else tab.opener = null;
}

export function printPage(): void {
  let hasStarted = !isFramed();
  addEventListener("beforeprint", () => (hasStarted = true), { once: true });
  print();
  if (!hasStarted) blocked("printing", location.href);
}
