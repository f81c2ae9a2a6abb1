/** The sheet's tabs in the paper's scenarios. */
import { useState } from "react";
import type { ReactNode } from "react";
import { resendCommands } from "../../../controls/command/clientCommands.ts";
import { clusterCommands } from "../../../controls/command/clusterCommands.ts";
import type { Command } from "../../../controls/command/command.ts";
import { toggled } from "../../../controls/command/draftCommands.ts";
import { recordReadCommands } from "../../../controls/command/nodeCommands.ts";
import { perform } from "../../../controls/command/perform.ts";
import {
  chosenVoters,
  raftGroupCommands,
  votersCommand,
} from "../../../controls/command/raftGroupCommands.ts";
import { requestFaultCommands } from "../../../controls/command/requestFaultCommands.ts";
import { ChoiceField } from "../../../controls/form/fields.tsx";
import { Task } from "../../../controls/form/Task.tsx";
import { Toggle } from "../../../controls/form/Toggle.tsx";
import type { PageState } from "../../../page.ts";
import { usePage, useView } from "../../../pageContext.ts";
import { Dials } from "../../../panels/admin/Dials.tsx";
import { Requests } from "../../../panels/request/Requests.tsx";
import { useList } from "../../../shared/hooks/useList.ts";

interface CommandTaskProps {
  readonly title: string;
  readonly verb: string;
  /** Default: the command's name. */
  readonly summary?: string;
  readonly from: (state: PageState) => readonly Command[];
  readonly id: string;
  readonly children?: ReactNode;
}

/** A task that runs a command, or shows why that is disabled. */
function CommandTask({ from, id, summary, ...task }: CommandTaskProps): ReactNode {
  const page = usePage();
  const find = (state: PageState): Command | undefined => from(state).find((one) => one.id === id);
  const name = useView((state) => find(state)?.name);
  const reason = useView((state) => find(state)?.disabledReason);
  if (name === undefined) return null;
  return (
    <Task
      {...task}
      summary={reason ?? summary ?? `${name}.`}
      action={`${task.verb}: ${task.title}`}
      disabled={reason !== null}
      onSend={() => perform(find(page.store.getState())!, page)}
    />
  );
}

export function PlainClient(): ReactNode {
  const names = useList(({ world }) => world?.nodeNames ?? []);
  const [picked, setNode] = useState("n1");
  const [mode, setMode] = useState("readIndex");
  const node = names.includes(picked) ? picked : "n1";
  const reads = (state: PageState): readonly Command[] => {
    const view = state.world?.nodes[node];
    return view === undefined ? [] : recordReadCommands(view, state);
  };
  return (
    <section aria-label="Clients">
      <h2>Client</h2>
      <CommandTask title="Latest value" verb="Read" from={reads} id={`readRecord:${mode}:${node}`}>
        <ChoiceField label="node" value={node} values={names} onChange={setNode} />
        <ChoiceField
          label="mode"
          value={mode}
          values={["local", "readIndex", "lease"]}
          onChange={setMode}
        />
      </CommandTask>
      <CommandTask title="Serial number" verb="Send" from={resendCommands} id="sendNumbered" />
      <CommandTask
        title="Next response"
        verb="Lose"
        summary="The client will not learn the outcome."
        from={requestFaultCommands}
        id="injectFault:Produce:dropResponse"
      />
      <CommandTask title="Retry" verb="Resend" from={resendCommands} id="resend" />
      <h2>Requests</h2>
      <Requests />
    </section>
  );
}

export function PlainCluster(): ReactNode {
  const voters = useList(chosenVoters);
  return (
    <section aria-label="Admin" data-plain-group={useView(({ followed }) => followed)}>
      <h2>Voters</h2>
      <Voters key={voters.join()} voters={voters} />
      <CommandTask
        title="New node"
        verb="Add"
        summary="Catches up as a learner, and then votes."
        from={clusterCommands}
        id="addNode"
      />
      <CommandTask
        title="Under the hood"
        verb="Show"
        summary="The cluster that hosts this Raft group."
        from={raftGroupCommands}
        id="follow:"
      />
      <Dials />
    </section>
  );
}

function Voters({ voters }: { readonly voters: readonly string[] }): ReactNode {
  const names = useList(({ world }) => world?.nodeNames ?? []);
  const [chosen, choose] = useState(voters);
  return (
    <>
      <div className="voter-switches">
        {names.map((name) => (
          <Toggle
            key={name}
            label={name}
            title={`Whether ${name} votes`}
            isOn={chosen.includes(name)}
            onChange={() => choose(toggled(chosen, name))}
          />
        ))}
      </div>
      <CommandTask
        title="Configuration"
        verb="Change"
        from={(state) => [votersCommand(chosen, state)]}
        id="setVoters"
      />
    </>
  );
}
