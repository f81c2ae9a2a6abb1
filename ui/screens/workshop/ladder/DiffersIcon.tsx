import type { ReactNode } from "react";
import { Drawing } from "../../../shared/glyph/Icon.tsx";

export function DiffersIcon(): ReactNode {
  return <Drawing shape={["M4 6.3h8M4 9.7h8M10 3.5l-4 9"]} />;
}
