import { useId, useState } from "react";
import type { ReactNode } from "react";
import { Form } from "./Form.tsx";

interface TaskProps {
  readonly title: string;
  /** The effect of the button with the fields' current values, in one sentence. */
  readonly summary: string;
  /** The button's text, and its accessible name. */
  readonly verb: string;
  readonly action: string;
  /** The form's accessible name. */
  readonly label?: string;
  readonly disabled?: boolean;
  readonly onSend: () => void;
  /** The fields that Change unfolds. */
  readonly children?: ReactNode;
}

/** One sentence and one button. */
export function Task(props: TaskProps): ReactNode {
  const { title, summary, verb, action, label = title, disabled, onSend, children } = props;
  const [isOpen, setOpen] = useState(false);
  const id = useId();
  return (
    <Form className="tool-task" label={label} onSend={onSend}>
      <div>
        <h3>{title}</h3>
        <p className="quiet">
          <span id={id}>{summary}</span>{" "}
          {children === undefined ? null : (
            <button
              type="button"
              className="link tone-ok"
              aria-label={`Change: ${title}`}
              aria-expanded={isOpen}
              // A folded field is no longer validated, so an invalid one stays open.
              onClick={({ currentTarget }) =>
                currentTarget.form?.reportValidity() && setOpen(!isOpen)
              }
            >
              Change
            </button>
          )}
        </p>
      </div>
      {isOpen ? <div className="fields">{children}</div> : null}
      <button
        type="submit"
        className="button"
        aria-label={action}
        aria-describedby={id}
        disabled={disabled}
      >
        {verb}
      </button>
    </Form>
  );
}
