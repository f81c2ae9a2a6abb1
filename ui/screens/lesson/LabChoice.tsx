import { useId } from "react";
import type { ReactNode } from "react";
import { usePage } from "../../pageContext.ts";
import { StoryIcon } from "../../shared/glyph/StoryIcon.tsx";
import { LAB_SCENARIO } from "../lab/labScenario.ts";

/** Each scenario, explained in the words that the first visit has introduced. */
const CHOICES: Readonly<Record<string, string>> = {
  paper: "Break five Raft nodes, and watch their logs.",
  [LAB_SCENARIO]: "See how Kafka copies and keeps records.",
};

/** The two scenarios in which the first visit can continue. */
export function LabChoice(): ReactNode {
  const { dispatch, scenarios } = usePage();
  const id = useId();
  const open = (name: string): void => {
    dispatch({ kind: "openScenario", name });
  };
  return (
    <div className="lab-choice" role="group" aria-label="Continue in the Lab">
      {Object.entries(CHOICES).map(([name, about]) => {
        const { title } = scenarios.find((one) => one.name === name) ?? {};
        return (
          <button
            key={name}
            type="button"
            className="button"
            aria-label={title}
            aria-describedby={`${id}-${name}`}
            onClick={() => open(name)}
          >
            <b>{title}</b>
            <span id={`${id}-${name}`} className="lesson-aside">
              {about}
            </span>
            <StoryIcon name="forward" />
          </button>
        );
      })}
    </div>
  );
}
