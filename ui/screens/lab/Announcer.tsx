import type { ReactNode } from "react";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import { plainText } from "../../shared/glyph/Rich.tsx";

/** Reads the headline to screen readers. */
export function Announcer(): ReactNode {
  const text = useView(announcement);
  return (
    <div className="hidden-text" role="status" aria-label="Announcements">
      {text}
    </div>
  );
}

function announcement({ sentence, message, playback, world }: PageState): string {
  // A step in Manual mode has no toast, so its headline is read once it ends, even if it is unchanged.
  if (sentence === null || (playback.isActing && world?.raft.followed?.isManual)) return "";
  const ofMessage = message === "missing" ? undefined : message?.headline;
  if (ofMessage !== undefined) return plainText(ofMessage);
  return `${plainText(sentence.what)} ${plainText(sentence.why)}`;
}
