import { useEffect, useId, useRef, useState } from "react";
import type { ReactNode } from "react";
import { keyOf } from "../../shared/keys.ts";

/** Fields that report each finished change, which a running client takes as one action. */

interface SettingProps<Value> {
  readonly label: string;
  /** Kafka's default, or the meaning of a setting that Kafka lacks. */
  readonly hint: string;
  /** Undefined if the clients differ. */
  readonly value: Value | undefined;
  readonly onChange: (value: Value) => void;
}

interface NumberProps extends SettingProps<number> {
  /** Returns why a value is invalid, or null. */
  readonly errorOf: (value: number) => string | null;
}

const MIXED = "mixed";
/** Long enough to join the presses of an arrow key. */
const SETTLE_MS = 400;
/** A change that the run has not shown by then was refused. */
const SHOWN_WITHIN_MS = 1_500;

interface Draft {
  readonly text: string;
  readonly error: string | null;
  readonly edit: (text: string) => void;
  readonly send: (afterMs?: number) => void;
}

/** Keeps what the user is entering, and then what was sent, until `value` has caught up. */
function useDraft({ value, errorOf, onChange }: NumberProps): Draft {
  const [draft, setDraft] = useState<{ text: string; error: string | null } | null>(null);
  const [seen, setSeen] = useState(value);
  if (seen !== value) {
    setSeen(value);
    if (Number(draft?.text) === value || draft?.error) setDraft(null);
  }
  const unsent = useRef<string | null>(null);
  const timer = useRef(0);
  const later = (then: () => void, ms: number): void => {
    clearTimeout(timer.current);
    timer.current = window.setTimeout(then, ms);
  };
  const edit = (text: string): void => {
    clearTimeout(timer.current);
    unsent.current = text;
    setDraft({ text, error: null });
  };
  const send = (afterMs?: number): void => {
    const text = unsent.current;
    if (text === null) return;
    if (afterMs !== undefined) return later(send, afterMs);
    unsent.current = null;
    // The error then quotes a text that is no number.
    const wanted = /^\s*-?\d+\s*$/.test(text) ? Number(text) : (text as unknown as number);
    const error = errorOf(wanted);
    if (error !== null) return setDraft({ text, error });
    if (wanted !== value) onChange(wanted);
    later(() => setDraft(null), SHOWN_WITHIN_MS);
  };
  return { text: draft?.text ?? String(value ?? ""), error: draft?.error ?? null, edit, send };
}

interface RowProps extends Pick<SettingProps<unknown>, "label" | "hint"> {
  readonly control: (ids: { id: string; "aria-describedby": string }) => ReactNode;
  readonly children?: ReactNode;
}

function Row({ label, hint, control, children }: RowProps): ReactNode {
  const id = useId();
  return (
    <div className="setting">
      <div>
        <label htmlFor={id} translate={label.includes(".") ? "no" : undefined}>
          {label}
        </label>{" "}
        <small id={`${id}-hint`}>{hint}</small>
      </div>
      <span className="field">{control({ id, "aria-describedby": `${id}-hint` })}</span>
      {children}
    </div>
  );
}

interface NumberRowProps extends NumberProps {
  readonly draft: Draft;
  readonly unit?: string;
  readonly children?: ReactNode;
}

function NumberRow({ label, hint, value, draft, unit, children }: NumberRowProps): ReactNode {
  const { text, error, edit, send } = draft;
  const control: RowProps["control"] = (ids) => (
    <>
      <input
        {...ids}
        ref={(input) => input?.setCustomValidity(error ?? "")}
        value={text}
        placeholder={value === undefined ? MIXED : undefined}
        inputMode="numeric"
        enterKeyHint="done"
        autoComplete="off"
        aria-invalid={error !== null}
        onChange={({ target }) => edit(target.value)}
        onKeyDown={(event) => keyOf(event) === "Enter" && send()}
        onBlur={() => send()}
      />
      {unit === undefined ? null : <span className="quiet">{unit}</span>}
    </>
  );
  return (
    <Row label={label} hint={hint} control={control}>
      {children}
      <p className="tone-bad" aria-live="polite">
        {error}
      </p>
    </Row>
  );
}

/** An integer, which Enter or leaving the field sends. */
export function NumberSetting(props: NumberProps): ReactNode {
  return <NumberRow {...props} draft={useDraft(props)} />;
}

interface SliderProps extends NumberProps {
  readonly unit: string;
  /** The slider's values, in ascending order. The field takes any other. */
  readonly stops: readonly number[];
  /** Comments on the value while it is still being chosen. */
  readonly noteOn?: (value: number | undefined) => ReactNode;
}

/** An integer with a slider, which sends its value once it is released. */
export function SliderSetting(props: SliderProps): ReactNode {
  const { label, unit, stops, noteOn } = props;
  const draft = useDraft(props);
  const shown = Number(draft.text);
  const slider = useRef<HTMLInputElement>(null);
  // React's onChange fires during a drag, whereas the native event fires at its end.
  useEffect(() => {
    const input = slider.current!;
    const release = (): void => draft.send(SETTLE_MS);
    input.addEventListener("change", release);
    return () => input.removeEventListener("change", release);
  });
  return (
    <NumberRow {...props} draft={draft}>
      <input
        ref={slider}
        type="range"
        aria-label={`${label}, slider`}
        aria-valuetext={`${draft.text || MIXED} ${unit}`}
        max={stops.length - 1}
        value={Math.max(
          0,
          stops.findLastIndex((stop) => stop <= shown),
        )}
        onChange={({ target }) => draft.edit(String(stops[target.valueAsNumber]))}
        onPointerUp={() => draft.send()}
        onBlur={() => draft.send()}
      />
      {noteOn?.(draft.text === "" || draft.error !== null ? props.value : shown)}
    </NumberRow>
  );
}

interface ChoiceProps<Value extends string> extends SettingProps<Value> {
  /** The text of each value. */
  readonly choices: Readonly<Record<Value, string>>;
}

export function ChoiceSetting<Value extends string>(props: ChoiceProps<Value>): ReactNode {
  const { label, hint, value, choices, onChange } = props;
  const control: RowProps["control"] = (ids) => (
    <select {...ids} value={value ?? ""} onChange={({ target }) => onChange(target.value as Value)}>
      {value === undefined ? <option value="">{MIXED}</option> : null}
      {Object.entries<string>(choices).map(([one, text]) => (
        <option key={one} value={one}>
          {text}
        </option>
      ))}
    </select>
  );
  return <Row label={label} hint={hint} control={control} />;
}
