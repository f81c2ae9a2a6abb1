import type { ReactNode } from "react";
import { usePage } from "../../pageContext.ts";
import type { Command } from "./command.ts";
import { perform } from "./perform.ts";

export function CommandButton({ command }: { readonly command: Command | undefined }): ReactNode {
  const page = usePage();
  if (command === undefined) return null;
  const { name, short = name, disabledReason } = command;
  return (
    <button
      type="button"
      className="action"
      title={disabledReason ?? name}
      aria-disabled={disabledReason !== null}
      onClick={() => perform(command, page)}
    >
      {short}
    </button>
  );
}
