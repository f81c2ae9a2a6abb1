import type { PageState } from "../../page.ts";
import { DEFAULT_TOPIC_CONFIG, TOPIC_OPTIONS } from "@chronik/core/view";
import type { OptionValue, RequestView, TopicOption } from "@chronik/core/view";
import {
  appliesRetention,
  RETENTION_DEFAULT_MS,
  RETENTION_MIN_MS,
  retentionConfigs,
} from "@chronik/core/view/parts";
import { useState } from "react";
import { FieldForm } from "../../controls/form/FieldForm.tsx";
import { CheckField, ChoiceField, TextField } from "../../controls/form/fields.tsx";
import { NumberField } from "../../controls/form/NumberField.tsx";
import { useAct, useView } from "../../pageContext.ts";
import { responseText, requestTitle } from "../request/requestText.ts";
import { NODES_MAX, PARTITIONS_MAX, TOPIC_LETTERS_MAX } from "./limits.ts";

/** Creates a topic through a client request and shows the response. */
export function NewTopic() {
  const act = useAct();
  const [topic, setTopic] = useState("payments");
  const [partitionCount, setPartitionCount] = useState(6);
  const [replicationFactor, setReplicationFactor] = useState(3);
  // Only the options that the user has changed are sent, so that the others keep following their defaults.
  const [config, setConfig] = useState<Partial<typeof DEFAULT_TOPIC_CONFIG>>({});
  const [retentionMs, setRetention] = useState(RETENTION_DEFAULT_MS);
  const hasRetention = useView(({ scenario }) => appliesRetention(scenario.options));
  const retention = hasRetention &&
    retentionMs !== RETENTION_DEFAULT_MS && { configs: retentionConfigs(retentionMs) };
  const minInsyncReplicas = Math.floor(replicationFactor / 2) + 1;
  const shown = { ...DEFAULT_TOPIC_CONFIG, minInsyncReplicas, ...config };
  return (
    <FieldForm
      label="New topic"
      send="Create topic"
      isPrimary
      onSend={() =>
        act({
          kind: "createTopic",
          topic,
          partitionCount,
          replicationFactor,
          ...config,
          ...retention,
        })
      }
      below={<LastResponse />}
    >
      <TextField
        label="topic"
        className="grow"
        value={topic}
        maxLength={TOPIC_LETTERS_MAX}
        onChange={setTopic}
      />
      <NumberField
        label="partitions"
        value={partitionCount}
        min={1}
        max={PARTITIONS_MAX}
        onChange={setPartitionCount}
      />
      <NumberField
        label="replication factor"
        value={replicationFactor}
        min={1}
        max={NODES_MAX}
        onChange={setReplicationFactor}
      />
      {TOPIC_OPTIONS.map((option) => (
        <OptionField
          key={option.field}
          option={option}
          value={shown[option.field]}
          onChange={(value) => setConfig({ ...config, [option.field]: value })}
        />
      ))}
      {hasRetention ? (
        <NumberField
          label="retention.ms"
          value={retentionMs}
          min={RETENTION_MIN_MS}
          max={RETENTION_DEFAULT_MS}
          onChange={setRetention}
        />
      ) : null}
    </FieldForm>
  );
}

interface OptionFieldProps {
  readonly option: TopicOption;
  readonly value: OptionValue;
  readonly onChange: (value: OptionValue) => void;
}

/** The input that matches an option's type. */
function OptionField({ option, value, onChange }: OptionFieldProps) {
  const { kind, label, meaning } = option;
  if (kind === "boolean") {
    return (
      <CheckField label={label} title={meaning} checked={value === true} onChange={onChange} />
    );
  }
  if (kind === "choice") {
    const choices = { value: String(value), values: option.values };
    return <ChoiceField label={label} {...choices} onChange={onChange} />;
  }
  const max = option.countsReplicas ? NODES_MAX : option.max;
  return (
    <NumberField
      label={label}
      value={Number(value)}
      min={option.min}
      max={max}
      onChange={onChange}
    />
  );
}

/** The response to the last CreateTopics request. */
function LastResponse() {
  const request = useView(lastCreation);
  // The live region must exist before its text.
  if (request === null) return <p className="hidden-text" role="status" />;
  const response = responseText(request) ?? "no response yet";
  const failed = request.state === "error" || request.state === "unanswered";
  return (
    <p className="small wide" role="status" data-request={request.id}>
      <b>{requestTitle(request)}</b>{" "}
      <span className={failed ? "tone-bad" : "quiet"}>{response}</span>
    </p>
  );
}

function lastCreation({ world }: PageState): RequestView | null {
  return world?.requests.findLast(({ kind }) => kind === "createTopics") ?? null;
}
