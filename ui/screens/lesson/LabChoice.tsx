import type { ReactNode } from "react";
import { usePage } from "../../pageContext.ts";

const CHOICES = ["paper", "three-brokers"];

/** The two scenarios in which the first visit can continue. */
export function LabChoice(): ReactNode {
  const { dispatch, scenarios } = usePage();
  const open = (name: string): void => {
    dispatch({ kind: "openScenario", name });
  };
  return (
    <div className="lab-choice" role="group" aria-label="Continue in the Lab">
      {CHOICES.map((name) => {
        const { title, about } = scenarios.find((one) => one.name === name) ?? {};
        return (
          <button
            key={name}
            type="button"
            className="button"
            title={about}
            onClick={() => open(name)}
          >
            {title}
          </button>
        );
      })}
    </div>
  );
}
