import type { ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { LearnIcon } from "../../screens/learn/LearnIcon.tsx";
import { presentCommand } from "../command/pageCommands.ts";
import { perform } from "../command/perform.ts";

/** Opens the Lab's run on the stage. */
export function PresentButton({ className }: { readonly className: string }): ReactNode {
  const page = usePage();
  if (useView((state) => presentCommand(state).disabledReason !== null)) return null;
  return (
    <button
      type="button"
      className={`button ${className}`}
      title="Show this run in large type, for a projector"
      onClick={() => perform(presentCommand(page.store.getState()), page)}
    >
      <LearnIcon name="projector" /> Present
    </button>
  );
}
