import type { ReactNode, SyntheticEvent } from "react";

interface FormProps {
  readonly className: string;
  readonly label?: string;
  readonly onSend: () => void;
  readonly children: ReactNode;
}

/** A sandboxed frame never submits a form, so this acts on the click of the submit button, which Enter also causes. */
export function Form({ className, label, onSend, children }: FormProps): ReactNode {
  const send = (event: SyntheticEvent<HTMLFormElement>): void => {
    event.preventDefault();
    if (event.currentTarget.reportValidity()) onSend();
  };
  return (
    <form
      className={className}
      aria-label={label}
      onSubmit={send}
      onClick={(event) => (event.target as Element).closest("[type=submit]:enabled") && send(event)}
    >
      {children}
    </form>
  );
}
