import type { ReactNode } from "react";
import { Icon } from "../../shared/glyph/Icon.tsx";

interface PickerProps {
  readonly label: string;
  readonly value: string;
  readonly values: readonly string[];
  readonly textOf?: (value: string) => string;
  readonly onChange: (value: string) => void;
}

/** A menu that looks like its selected option. */
export function Picker({
  label,
  value,
  values,
  textOf = String,
  onChange,
}: PickerProps): ReactNode {
  return (
    <span className="picker" data-text={textOf(values.includes(value) ? value : (values[0] ?? ""))}>
      <select aria-label={label} value={value} onChange={({ target }) => onChange(target.value)}>
        {values.map((one) => (
          <option key={one} value={one}>
            {textOf(one)}
          </option>
        ))}
      </select>
      <Icon name="down" />
    </span>
  );
}
