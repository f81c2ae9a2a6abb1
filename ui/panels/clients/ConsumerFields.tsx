import { fieldError } from "@chronik/core/view";
import type { ConsumerSettings } from "@chronik/core/view";
import { tuningOf } from "@chronik/core/view/parts";
import { useState } from "react";
import type { ReactNode } from "react";
import { ChoiceSetting, NumberSetting, SliderSetting } from "../../controls/form/settings.tsx";
import { usePage, useView } from "../../pageContext.ts";
import { reveal } from "../../shared/frame.ts";
import { STATIC } from "./simulatedClients.ts";
import type { ConsumerChange } from "./simulatedClients.ts";

const WORK_STOPS_MS = [0, 5, 10, 20, 50, 75, 100, 150, 200, 250, 300, 400, 500, 750, 1_000, 2_000];

interface ConsumerFieldsProps {
  /** A setting in which they differ is shown as mixed. */
  readonly consumers: readonly Omit<ConsumerSettings, "client">[];
  /** False if the form around these fields chooses the protocol. */
  readonly hasProtocol: boolean;
  readonly onChange: (change: ConsumerChange) => void;
}

/** The settings of new or running consumers. The rarer ones are folded. */
export function ConsumerFields(props: ConsumerFieldsProps): ReactNode {
  const { consumers, hasProtocol, onChange } = props;
  const { defaults } = usePage().runOptions;
  const options = useView(({ scenario }) => scenario.options);
  const [isOpen, setOpen] = useState(false);
  const all = consumers.map((one) => ({
    ...tuningOf(one, { ...defaults, ...options }),
    groupProtocol: one.groupProtocol ?? "classic",
  }));
  type Values = (typeof all)[number];
  const common = <Value,>(read: (one: Values) => Value): Value | undefined =>
    new Set(all.map(read)).size === 1 ? read(all[0]!) : undefined;
  const field = <Name extends keyof Values>(name: Name) => ({
    value: common((one) => one[name]),
    onChange: (value: Values[Name]) => onChange({ [name]: value }),
    errorOf: (value: number) => fieldError({ kind: "restartClient", client: 2, [name]: value }),
  });
  const hasGroup = consumers[0]?.group !== null;
  const deadline = (workMs: number | undefined): ReactNode => {
    const overruns = all.map((one) => overrunText({ ...one, workMs: workMs ?? one.workMs }));
    return (
      <p className="setting-note tone-warn" aria-live="polite">
        {overruns.find((text) => text !== null)}
      </p>
    );
  };
  return (
    <div className="settings-list">
      <SliderSetting
        label="Work per record"
        hint=""
        unit="ms"
        stops={WORK_STOPS_MS}
        {...(hasGroup && { noteOn: deadline })}
        {...field("workMs")}
      />
      <NumberSetting label="max.poll.records" hint="Kafka: 500" {...field("maxPollRecords")} />
      {hasGroup ? (
        <>
          <NumberSetting
            label="max.poll.interval.ms"
            hint="Kafka: 300000"
            {...field("maxPollIntervalMs")}
          />
          <ChoiceSetting
            label="Commit"
            hint="Kafka: automatically"
            choices={{
              auto: "automatically",
              before: "before processing",
              after: "after processing",
            }}
            {...field("commit")}
          />
        </>
      ) : null}
      <button
        type="button"
        className="tool-link"
        aria-expanded={isOpen}
        // A folded field is no longer validated, so an invalid one stays open.
        onClick={({ currentTarget }) =>
          currentTarget.form?.reportValidity() !== false && setOpen(!isOpen)
        }
      >
        {isOpen ? "Fewer settings" : "More settings"}
      </button>
      {isOpen ? (
        <div className="settings-list" ref={reveal}>
          {hasGroup ? (
            <>
              {all.every(({ groupProtocol }) => groupProtocol === "classic") ? (
                <NumberSetting
                  label="session.timeout.ms"
                  hint="Kafka: 45000"
                  {...field("sessionTimeoutMs")}
                />
              ) : null}
              <ChoiceSetting
                label="group.instance.id"
                hint="Kafka: none"
                choices={{ none: "none", own: "its own (static)" }}
                value={common(({ instanceId }) => (instanceId === null ? "none" : "own"))}
                onChange={(value) => onChange({ instanceId: value === "own" ? STATIC : null })}
              />
              {hasProtocol ? (
                <ChoiceSetting
                  label="group.protocol"
                  hint="Kafka: classic"
                  choices={{ classic: "classic", consumer: "KIP-848" }}
                  {...field("groupProtocol")}
                />
              ) : null}
            </>
          ) : null}
          <ChoiceSetting
            label="auto.offset.reset"
            hint="Kafka: latest"
            choices={{ earliest: "earliest", latest: "latest", none: "none" }}
            {...field("autoOffsetReset")}
          />
          <ChoiceSetting
            label="At a poison record"
            hint="Up to the application"
            choices={{
              crash: "crash and restart",
              skip: "skip it",
              deadLetter: "dead-letter topic",
            }}
            {...field("onPoison")}
          />
        </div>
      ) : null}
    </div>
  );
}

/** Null if the consumer finishes a full poll before its deadline. */
function overrunText(tuning: ReturnType<typeof tuningOf>): string | null {
  const { maxPollRecords: count, workMs, maxPollIntervalMs: limitMs } = tuning;
  if (!(count * workMs > limitMs)) return null;
  const records = `${count} ${count === 1 ? "record" : "records"}`;
  return `${records} × ${workMs} ms = ${(count * workMs) / 1_000} s, over the ${limitMs / 1_000} s poll interval.`;
}
