import type { ReactNode } from "react";
import { cancelMove } from "../../controls/command/moveCommands.ts";
import { perform } from "../../controls/command/perform.ts";
import { usePage, useView } from "../../pageContext.ts";
import { useList } from "../../shared/hooks/useList.ts";
import { memberRole } from "../partition/memberRole.ts";

/** A node's place in a moving Raft group. In a joint configuration, each set of voters forms a column. */
export function MemberTags({
  partition,
  node,
}: Readonly<Record<"partition" | "node", string>>): ReactNode {
  const move = useView(({ world }) => world?.partitions[partition]?.move);
  const role = memberRole(move, node);
  if (role === null) return null;
  return (
    <span
      className="board-member"
      role="img"
      aria-label={`${node}: ${role.title}`}
      title={role.title}
    >
      {role.tags.map((tag) => (
        <span key={tag} className={`is-${tag}`}>
          {tag}
        </span>
      ))}
    </span>
  );
}

/** The first reassignment in progress, or that of the followed group. */
export function MoveLine(): ReactNode {
  const page = usePage();
  const [name = "", ...others] = useList(({ world, followed }) =>
    (followed === null ? (world?.partitionNames ?? []) : [followed]).filter(
      (one) => world?.partitions[one]?.move,
    ),
  );
  const move = useView(({ world }) => world?.partitions[name]?.move);
  const subject = useView(({ followed }) => (followed === null ? `${name} ` : ""));
  const canChange = useView(({ realBrokers }) => realBrokers !== "watched");
  if (move === undefined) return null;
  const cancel = cancelMove(name, move.origin);
  return (
    <p className="board-moving">
      <span>
        <b>
          Moving <span translate="no">{subject}</span>
          {move.isCanceled ? "back " : ""}to {move.target.join(", ")}.
        </b>{" "}
        Waiting for {move.waitsFor}.
        {others.length > 0 ? ` ${others.length + 1} moves are in progress.` : ""}
      </span>
      {canChange && !move.isCanceled ? (
        <button
          type="button"
          className="button"
          aria-label={cancel.name}
          onClick={() => perform(cancel, page)}
        >
          Cancel
        </button>
      ) : null}
    </p>
  );
}
