import { useMemo } from "react";
import type { ReactNode } from "react";
import { PageProvider, usePage } from "../../pageContext.ts";
import type { DeferredPanelName } from "../../pageContext.ts";

/** Wraps a panel that may lag a few frames behind while the user scrubs. */
export function DeferredPanel({
  name,
  children,
}: {
  name: DeferredPanelName;
  children: ReactNode;
}) {
  const page = usePage();
  const own = useMemo(() => ({ ...page, store: page.deferredStores[name] }), [page, name]);
  return <PageProvider value={own}>{children}</PageProvider>;
}
