import { useState } from "react";
import type { FormEvent } from "react";
import { ONLY_WATCHED } from "../controls/command/realBrokers.ts";
import { PRODUCE_KEY } from "../controls/focusTargets.ts";
import { ACKS, ACKS_CHOICES } from "../controls/form/acks.ts";
import type { AcksChoice } from "../controls/form/acks.ts";
import { ChoiceField, TextField } from "../controls/form/fields.tsx";
import { topicOf } from "../shared/geometry/matrixLayout.ts";
import { useAct, useNodeId, usePage, useView } from "../pageContext.ts";
import { nextKey } from "./nextKey.ts";
import { selectPartition } from "../shared/selectPartition.ts";

const NO_NODES: readonly string[] = [];

/** Sends one record, either to the leader or directly to a chosen node. */
export function ProduceForm({ names }: { names: readonly string[] }) {
  const { dispatch } = usePage();
  const act = useAct();
  const selected = useView((state) => selectPartition(state)?.name ?? "");
  const topicSelected = useView((state) => selectPartition(state)?.topic ?? "");
  const partitionSelected = useView((state) => selectPartition(state)?.partition ?? 0);
  const nodes = useView((state) => state.world?.nodeNames ?? NO_NODES);
  const isWatched = useView((state) => state.realBrokers === "watched");
  const [via, setVia] = useState("");
  const viaId = useNodeId(via);
  /** The topic whose partition is chosen by key; null if the user picked a partition. */
  const [byKey, setByKey] = useState<string | null>(null);
  const topics = [...new Set(names.map(topicOf))];
  const [key, setKey] = useState("k1");
  const [value, setValue] = useState("paid");
  const [acks, setAcks] = useState<AcksChoice>("all");

  const target = { topic: topicSelected, partition: partitionSelected };
  const chosen = byKey === null || key === "" ? target : { topic: byKey, partition: null };
  const choose = (name: string): void => {
    const topic = topics.find((one) => byKeyOf(one) === name) ?? null;
    setByKey(topic);
    if (topic === null) dispatch({ kind: "selectPartition", partition: name });
  };
  const send = (event: FormEvent): void => {
    event.preventDefault();
    const record = { node: via === "" ? null : viaId, key, value, acks: ACKS[acks] };
    act({ kind: "produce", ...record, ...chosen });
    setKey(nextKey(key));
  };
  return (
    <form className="produce" onSubmit={send}>
      <label className="field to">
        <span className="quiet">to</span>
        <select
          aria-label="Partition"
          value={byKey === null ? selected : byKeyOf(byKey)}
          onChange={(e) => choose(e.target.value)}
        >
          {topics.map((topic) => (
            <option key={topic} value={byKeyOf(topic)}>
              {topic}, by key
            </option>
          ))}
          {names.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        <Chevron />
      </label>
      <label
        className="field via"
        title="The node to send the request to; “any” finds the partition leader as a client would"
      >
        <span className="quiet">via</span>
        <select aria-label="Node" value={via} onChange={(e) => setVia(e.target.value)}>
          <option value="">any</option>
          {nodes.map((node) => (
            <option key={node}>{node}</option>
          ))}
        </select>
        <Chevron />
      </label>
      <TextField
        id={PRODUCE_KEY}
        label="key"
        className="key"
        value={key}
        maxLength={64}
        onChange={setKey}
      />
      <TextField
        label="value"
        className="value"
        value={value}
        maxLength={200}
        onChange={setValue}
      />
      <ChoiceField label="acks" value={acks} values={ACKS_CHOICES} onChange={setAcks} />
      <button
        type="submit"
        className="button primary"
        disabled={isWatched}
        title={isWatched ? ONLY_WATCHED : undefined}
      >
        Send
      </button>
    </form>
  );
}

/** The native select arrow is too wide. */
function Chevron() {
  return (
    <svg className="icon" viewBox="0 0 10 16" width="10" height="16" aria-hidden="true">
      <path d="m1.5 6.5 3.5 3.5 3.5-3.5" />
    </svg>
  );
}

/** An option value that cannot collide with a partition name. */
const byKeyOf = (topic: string): string => `${topic} by key`;
