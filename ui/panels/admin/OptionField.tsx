import { assert } from "@chronik/core/base";
import type { RunOptions } from "@chronik/core/view";
import { NumberField } from "../../controls/form/NumberField.tsx";
import { usePage } from "../../pageContext.ts";

interface OptionFieldProps {
  readonly label: string;
  readonly name: keyof RunOptions;
  /** The number of stored units per unit shown in the input. */
  readonly unit?: number;
  readonly value: number;
  readonly onChange: (value: number) => void;
}

/** An input for an integer run option, within that option's range. */
export function OptionField({ label, name, unit = 1, value, onChange }: OptionFieldProps) {
  const { type } = usePage().runOptions.fields[name];
  assert(type.kind === "integer", `${name} is an integer option`);
  return (
    <NumberField
      label={label}
      value={Math.round(value / unit)}
      min={Math.ceil(type.min / unit)}
      max={Math.floor(type.max / unit)}
      onChange={(shown) => onChange(shown * unit)}
    />
  );
}
