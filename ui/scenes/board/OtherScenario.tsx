import type { ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { selectPartition } from "../../shared/selectPartition.ts";

/** Says why a record in ISR mode leaves the Raft log unchanged, and links the two scenarios that contrast the modes. */
export function OtherScenario(): ReactNode {
  const { dispatch } = usePage();
  const isFollowed = useView(({ followed }) => followed !== null);
  const usesIsr = useView((state) => selectPartition(state)?.mode === "isr");
  const hasSent = useView(({ world }) => (world?.sent.length ?? 0) > 0);
  const canLeave = useView(
    ({ embed, realBrokers, lesson, report }) =>
      embed === null && realBrokers == null && lesson === null && report === null,
  );
  const link = (name: string, text: string): ReactNode =>
    canLeave ? (
      <button type="button" onClick={() => dispatch({ kind: "openScenario", name })}>
        {text}
      </button>
    ) : null;
  if (isFollowed) {
    return (
      <p className="board-other">
        {link("figure-7", "Figure 7")} {link("figure-8", "Figure 8 (c)")}{" "}
        {link("three-brokers", "Try it with Kafka’s ISR")}
      </p>
    );
  }
  return usesIsr ? (
    <p className="board-other">
      {hasSent ? <span>In ISR mode, followers fetch a record, so it bypasses Raft.</span> : null}{" "}
      {link("paper", "Try plain Raft")}
    </p>
  ) : null;
}
