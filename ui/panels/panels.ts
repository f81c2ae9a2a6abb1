import type { ReactNode } from "react";

export interface PanelProps {
  readonly head: ReactNode;
}
