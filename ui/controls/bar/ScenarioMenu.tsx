import { type ReactNode, useState } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { OptionField } from "../../panels/admin/OptionField.tsx";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { toggleDialog } from "../command/perform.ts";
import { Form } from "../form/Form.tsx";
import { Popover } from "./Popover.tsx";
import { SeedForm } from "./SeedForm.tsx";

/** The open scenario's seed and trace hash, the built-in scenarios, and the scorecard. */
export function ScenarioMenu(): ReactNode {
  const { dispatch, scenarios } = usePage();
  const open = useView((state) => state.scenario.name);
  const title = useView((state) => state.scenario.title);
  // Real brokers have no seed or trace.
  const hasRun = useView((state) => state.realBrokers == null);
  return (
    <Popover
      label={`Scenario: ${title}`}
      side="start"
      className="scenario"
      button={
        <>
          <span className="cut-short" title={title}>
            {title}
          </span>{" "}
          <Icon name="down" />
        </>
      }
    >
      {(close) => (
        <>
          {hasRun ? <SeedForm close={close} /> : null}
          {hasRun ? <NodesForm close={close} /> : null}
          <ul className="scenarios" aria-label="Scenarios" onClick={close}>
            {scenarios.map(({ name, title, about }) => (
              <li key={name}>
                <button
                  type="button"
                  aria-current={name === open}
                  onClick={() => dispatch({ kind: "openScenario", name })}
                >
                  <b>{title}</b>
                  <span className="small quiet">{about}</span>
                </button>
              </li>
            ))}
            <li>
              <button type="button" onClick={() => toggleDialog("scorecard")}>
                <b>Scorecard</b>
                <span className="small quiet">
                  Run the planned tests in this tab and see their results.
                </span>
              </button>
            </li>
          </ul>
        </>
      )}
    </Popover>
  );
}

function NodesForm({ close }: { readonly close: () => void }): ReactNode {
  const { dispatch, runOptions } = usePage();
  const { seed, options } = useView((state) => state.scenario);
  const [nodeCount, setNodeCount] = useState(options.nodeCount ?? runOptions.defaults.nodeCount);
  const restart = (): void => {
    dispatch({ kind: "openRun", seed, options: { ...options, nodeCount } });
    close();
  };
  return (
    <Form className="seed-form" onSend={restart}>
      <OptionField label="nodes" name="nodeCount" value={nodeCount} onChange={setNodeCount} />
      <button type="submit" className="button">
        Start a new run
      </button>
    </Form>
  );
}
