import type { ReactNode } from "react";

interface ToggleProps {
  readonly label: string;
  readonly title: string;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}

export function Toggle({ label, title, isOn, onChange }: ToggleProps): ReactNode {
  return (
    <label className="toggle" title={title}>
      {label}
      <input type="checkbox" role="switch" checked={isOn} onChange={() => onChange(!isOn)} />
    </label>
  );
}
