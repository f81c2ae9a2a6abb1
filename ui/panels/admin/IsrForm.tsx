import type { PartitionView } from "@chronik/core/view";
import { useState } from "react";
import { FieldForm } from "../../controls/form/FieldForm.tsx";
import { CheckField } from "../../controls/form/fields.tsx";
import { usePage, useView } from "../../pageContext.ts";

const NO_PARTITIONS: readonly string[] = [];

/** Removes replicas from a partition's ISR. The console shows the response. */
export function IsrForm() {
  const names = useView((state) => state.world?.partitionNames ?? NO_PARTITIONS);
  const [chosen, choose] = useState("");
  const name = names.includes(chosen) ? chosen : names[0];
  const partition = useView(({ world }) =>
    name === undefined ? null : (world?.partitions[name] ?? null),
  );
  if (partition === null) return null;
  return (
    <Replicas key={`${partition.name} ${partition.isr.join()}`} partition={partition}>
      <label className="field">
        <span className="quiet">ISR of</span>
        <select value={name} onChange={({ target }) => choose(target.value)}>
          {names.map((one) => (
            <option key={one}>{one}</option>
          ))}
        </select>
      </label>
    </Replicas>
  );
}

interface ReplicasProps {
  readonly partition: PartitionView;
  readonly children: React.ReactNode;
}

function Replicas({ partition: { name, replicas, isr, leader }, children }: ReplicasProps) {
  const { dispatch } = usePage();
  const [wanted, setWanted] = useState(isr);
  const toggle = (node: string, on: boolean): void =>
    setWanted(replicas.filter((one) => (one === node ? on : wanted.includes(one))));
  const send = (): void => {
    dispatch({ kind: "command", line: `alter-isr ${name} ${wanted.join(",")}` });
    // A replica can leave and rejoin between two frames, so a change of the ISR may never reset the form.
    setWanted(isr);
  };
  return (
    <FieldForm
      label="ISR"
      send="Change ISR"
      title="The partition leader re-adds any replica that has caught up"
      onSend={send}
    >
      {children}
      {replicas.map((node) => (
        <CheckField
          key={node}
          label={node}
          title={
            node === leader
              ? "The partition leader is always in the ISR"
              : `Whether ${node} is in the ISR`
          }
          checked={wanted.includes(node)}
          disabled={node === leader}
          onChange={(on) => toggle(node, on)}
        />
      ))}
    </FieldForm>
  );
}
