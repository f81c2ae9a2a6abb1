import { usePage, useView } from "../../pageContext.ts";
import type { DialogName } from "./dialogs.ts";

interface ScenarioListProps {
  readonly onDialog: (name: DialogName) => void;
  readonly close: () => void;
}

/** The built-in scenarios, and a link to the scorecard. */
export function ScenarioList({ onDialog, close }: ScenarioListProps) {
  const { dispatch, scenarios } = usePage();
  const open = useView((state) => state.scenario.name);
  return (
    <ul className="scenarios" aria-label="Scenarios">
      {scenarios.map(({ name, title, about }) => (
        <li key={name}>
          <button
            type="button"
            aria-current={name === open}
            onClick={() => {
              dispatch({ kind: "openScenario", name });
              close();
            }}
          >
            <b>{title}</b>
            <span className="small quiet">{about}</span>
          </button>
        </li>
      ))}
      <li>
        <button
          type="button"
          onClick={() => {
            onDialog("scorecard");
            close();
          }}
        >
          <b>Scorecard</b>
          <span className="small quiet">
            Run the planned tests in this tab and see their results.
          </span>
        </button>
      </li>
    </ul>
  );
}
