import { fieldError } from "@chronik/core/view";
import type { ConsumerSettings, ProducerSettings } from "@chronik/core/view";
import type { ReactNode } from "react";
import { CommandButton } from "../../controls/command/CommandButton.tsx";
import { clientCommands } from "../../controls/command/clientCommands.ts";
import { poisonCommand } from "../../controls/command/partitionCommands.ts";
import { SliderSetting } from "../../controls/form/settings.tsx";
import { useAct, usePage, useView } from "../../pageContext.ts";
import { ConsumerFields } from "./ConsumerFields.tsx";
import { changeAction, isProducer, isRunning } from "./simulatedClients.ts";

const RATE_STOPS = [1, 2, 5, 10, 15, 20, 30, 50, 100, 200, 500, 1_000];
const SHARE_STOPS = [0, 10, 20, 30, 40, 50, 60, 70, 80, 90, 100];

/** The settings of one producer or consumer. */
export function ClientSettings({
  of,
}: {
  readonly of: ProducerSettings | ConsumerSettings;
}): ReactNode {
  if (!isProducer(of)) return <RunningConsumers consumers={[of]} />;
  return (
    <div className="settings-list">
      <Load producer={of} />
      <CommandButton command={poisonCommand(of.topic)} />
    </div>
  );
}

export function RunningConsumers(props: {
  readonly consumers: readonly ConsumerSettings[];
}): ReactNode {
  const { consumers } = props;
  const act = useAct();
  const { store } = usePage();
  return (
    <ConsumerFields
      consumers={consumers}
      hasProtocol
      onChange={(change) => act(changeAction(consumers, change, store.getState().world))}
    />
  );
}

/** A producer's rate and hot key, or its restart if it is not running. */
export function Load({ producer }: { readonly producer: ProducerSettings }): ReactNode {
  const act = useAct();
  const { store } = usePage();
  const { client } = producer;
  const isUp = useView(({ world }) => isRunning(client, world));
  if (!isUp) {
    const commands = clientCommands(`c${client}`, store.getState());
    return <CommandButton command={commands.find(({ id }) => id === `restartClient:c${client}`)} />;
  }
  const field = (name: "recordsPerSecond" | "hotKeyPercent") => ({
    value: producer[name] ?? 0,
    errorOf: (value: number) => fieldError({ kind: "setLoad", client, [name]: value }),
    onChange: (value: number) => act({ kind: "setLoad", client, [name]: value }),
  });
  return (
    <>
      <SliderSetting
        label={`Rate of c${client}`}
        hint=""
        unit="records/s"
        stops={RATE_STOPS}
        {...field("recordsPerSecond")}
      />
      <SliderSetting
        label={`Hot key of c${client}`}
        hint="The share of one key"
        unit="%"
        stops={SHARE_STOPS}
        {...field("hotKeyPercent")}
      />
    </>
  );
}
