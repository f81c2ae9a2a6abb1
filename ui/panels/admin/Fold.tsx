import { useState } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { reveal } from "../../shared/frame.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";

interface FoldProps {
  readonly title: string;
  /** A command unfolds the section by focusing this id. */
  readonly id?: string;
  readonly children: ReactNode;
}

/** A section of the Cluster tab that starts folded. */
export function Fold({ title, id, children }: FoldProps): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const isWatched = useView(({ realBrokers }) => realBrokers === "watched");
  return (
    <div className="tool-fold">
      <h2
        id={id}
        tabIndex={-1}
        onFocus={({ target, currentTarget }) => target === currentTarget && setOpen(true)}
      >
        <button type="button" tabIndex={0} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {title} <Icon name="down" />
        </button>
      </h2>
      {isOpen ? (
        <fieldset ref={reveal} disabled={isWatched}>
          {children}
        </fieldset>
      ) : null}
    </div>
  );
}
