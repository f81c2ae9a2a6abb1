import type { ReactNode } from "react";
import { Dialog } from "../../panels/notice/Dialog.tsx";
import { GLOSSARY } from "./glossary.ts";

/** Defines every technical term on the page. */
export function GlossaryDialog({ onClose }: { readonly onClose: () => void }): ReactNode {
  return (
    <Dialog name="Glossary" title="Glossary" className="glossary" onClose={onClose}>
      <dl>
        {GLOSSARY.map(({ word, meaning }) => (
          <div key={word}>
            <dt className="strong">{word}</dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}
