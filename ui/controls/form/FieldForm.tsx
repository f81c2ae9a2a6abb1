import type { ReactNode } from "react";
import { Form } from "./Form.tsx";

interface FieldFormProps {
  readonly label: string;
  /** The submit button's label. */
  readonly send: string;
  readonly isPrimary?: boolean;
  readonly disabled?: boolean;
  readonly title?: string;
  readonly onSend: () => void;
  readonly children: ReactNode;
  /** Shown below the fields. */
  readonly below?: ReactNode;
}

/** A row of fields with a submit button. */
export function FieldForm(props: FieldFormProps) {
  const {
    label,
    send,
    isPrimary = false,
    disabled = false,
    title,
    onSend,
    children,
    below,
  } = props;
  return (
    <Form className="fields" label={label} onSend={onSend}>
      {children}
      <button
        type="submit"
        className={isPrimary ? "button primary" : "button"}
        disabled={disabled}
        title={title}
      >
        {send}
      </button>
      {below}
    </Form>
  );
}
