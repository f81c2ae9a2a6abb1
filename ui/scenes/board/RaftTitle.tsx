import type { ReactNode } from "react";
import { isPlain } from "../../controls/command/groupScope.ts";
import { raftPartitions } from "../../controls/command/raftGroupCommands.ts";
import { Picker } from "../../controls/form/Picker.tsx";
import { Toggle } from "../../controls/form/Toggle.tsx";
import { useAct, usePage, useView } from "../../pageContext.ts";
import { useList } from "../../shared/hooks/useList.ts";

const METADATA = "metadata";

/** The followed Raft group, and the two extensions that the Raft paper does not have. */
export function RaftTitle({ columnEnd }: { readonly columnEnd: number }): ReactNode {
  const { dispatch } = usePage();
  const act = useAct();
  const followed = useView((state) => state.followed ?? METADATA);
  const groups = useList((state) =>
    state.lesson === null && !isPlain(state)
      ? [...new Set([METADATA, ...raftPartitions(state), followed])]
      : [],
  );
  const hasName = !useView(isPlain);
  const preVote = useView(({ world }) => world?.raft.preVote ?? true);
  const checkQuorum = useView(({ world }) => world?.raft.checkQuorum ?? true);
  const hasSwitches = useView(
    ({ world, realBrokers }) =>
      realBrokers == null && world !== null && world.nodes["n1"]?.membership !== "standalone",
  );
  return (
    <div className="board-title raft-title" style={{ gridColumnEnd: columnEnd }}>
      <h2>
        <b>Raft</b> {groups.length > 1 || !hasName ? null : followed}
      </h2>
      {groups.length > 1 ? (
        <Picker
          label="Raft group"
          value={followed}
          values={groups}
          onChange={(name) =>
            dispatch({ kind: "follow", partition: name === METADATA ? null : name })
          }
        />
      ) : null}
      {hasSwitches ? (
        <span className="raft-switches">
          <Toggle
            label="Pre-vote"
            title="A node asks whether it could win before it starts a term"
            isOn={preVote}
            onChange={(on) => act({ kind: "setPreVote", on })}
          />
          <Toggle
            label="CheckQuorum"
            title="A leader needs an active majority, which ignores other candidates"
            isOn={checkQuorum}
            onChange={(on) => act({ kind: "setCheckQuorum", on })}
          />
        </span>
      ) : null}
    </div>
  );
}
