import type { ReactNode } from "react";

/** A button that is styled as a link. */
export function Link({ onPress, children }: { onPress: () => void; children: ReactNode }) {
  return (
    <button type="button" className="link" onClick={onPress}>
      {children}
    </button>
  );
}
