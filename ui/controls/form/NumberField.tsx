interface NumberFieldProps {
  readonly label: string;
  readonly value: number;
  readonly min: number;
  readonly max: number;
  readonly onChange: (value: number) => void;
}

/** An integer field. The browser enforces the bounds. */
export function NumberField({ label, value, min, max, onChange }: NumberFieldProps) {
  return (
    <label className="field number">
      <span className="quiet">{label}</span>
      <input
        type="number"
        value={value}
        min={min}
        max={max}
        style={value > 99 ? { width: `${String(value).length + 3}ch` } : undefined}
        required
        onChange={({ target }) => {
          if (Number.isInteger(target.valueAsNumber)) onChange(target.valueAsNumber);
        }}
      />
    </label>
  );
}
