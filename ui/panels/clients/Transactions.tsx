import type { TransactionalProducerView } from "@chronik/core/view";
import { useState } from "react";
import { isInternal } from "../../controls/command/partitionCommands.ts";
import { stepDisabledReason } from "../../controls/command/transactionCommands.ts";
import { useAct, useView } from "../../pageContext.ts";
import { nextRecord } from "../../scenes/partition/nextRecord.ts";

/** The controls of each transactional producer, and the state of its id at the coordinator. */
export function Transactions() {
  const producers = useView(({ world }) => world?.transactions?.producers);
  return producers?.map((producer) => <Transaction key={producer.name} producer={producer} />);
}

function Transaction({ producer }: { producer: TransactionalProducerView }) {
  const { name, client, transactionalId, rejection } = producer;
  const act = useAct();
  const { ids = [], sent = [] } = useView(({ world }) => world?.transactions) ?? {};
  const names = (useView(({ world }) => world?.partitionNames) ?? []).filter(
    (one) => !isInternal(one),
  );
  const [chosen, setChosen] = useState("");
  const target = useView(
    ({ world }) => world?.partitions[chosen] ?? world?.partitions[names[0] ?? ""],
  );
  const logged = ids.find(({ id }) => id === transactionalId);
  const record = nextRecord(sent);
  const disabledReason = stepDisabledReason(producer);
  const send = (): void => {
    if (target === undefined) return;
    act({
      kind: "produceInTransaction",
      client,
      topic: target.topic,
      partition: target.partition,
      ...record,
    });
  };
  return (
    <section className="group" aria-label={`Transaction of ${name}`}>
      <p className="small">
        <b>{name}</b> transaction {transactionalId}
        {logged && (
          <span className="quiet">
            : {logged.states.at(-1)?.state}, coordinated by {logged.coordinator ?? "no broker"}
          </span>
        )}
        {rejection && <span className="tone-bad"> {rejection.error}</span>}
      </p>
      <div className="fields">
        <Step
          label="Begin"
          disabledReason={stepDisabledReason(producer, true)}
          onClick={() => act({ kind: "beginTransaction", client })}
        />
        <label className="field">
          <span className="quiet">to</span>
          <select value={target?.name} onChange={(event) => setChosen(event.target.value)}>
            {names.map((one) => (
              <option key={one}>{one}</option>
            ))}
          </select>
        </label>
        <Step
          label={`Send ${record.key}`}
          disabledReason={target === undefined ? "Create a topic first." : disabledReason}
          onClick={send}
        />
        <Step
          label="Commit"
          disabledReason={disabledReason}
          onClick={() => act({ kind: "commitTransaction", client })}
        />
        <Step
          label="Abort"
          disabledReason={disabledReason}
          onClick={() => act({ kind: "abortTransaction", client })}
        />
      </div>
    </section>
  );
}

function Step({
  label,
  disabledReason,
  onClick,
}: {
  label: string;
  disabledReason: string | null;
  onClick: () => void;
}) {
  return (
    <button
      type="button"
      className="button"
      disabled={disabledReason !== null}
      title={disabledReason ?? undefined}
      onClick={onClick}
    >
      {label}
    </button>
  );
}
