import type { DiskView } from "@chronik/core/view";
import { useDetails } from "../shared/hooks/useDetails.ts";

interface CutSliderProps {
  readonly disk: DiskView;
  readonly atByte: number;
  readonly onChange: (atByte: number) => void;
}

/**
 * A slider over the bytes of the last log file. Shows what a restart would recover if the file ended there.
 */
export function CutSlider({ disk, atByte, onChange }: CutSliderProps) {
  useDetails("cutAt", atByte);
  const max = disk.segments.at(-1)?.sizeBytes ?? 0;
  const value = Math.min(atByte, max);
  return (
    <div className="cut-line small">
      <label>
        <span className="quiet">power lost after byte</span>
        <input
          type="range"
          aria-valuetext={`byte ${value} of ${max}`}
          min="0"
          max={max}
          step="1"
          value={value}
          onChange={({ target }) => onChange(target.valueAsNumber)}
        />
        <span className="value">{value}</span>
      </label>
      <CutResult disk={disk} />
    </div>
  );
}

function CutResult({ disk: { cut, segments } }: Pick<CutSliderProps, "disk">) {
  if (cut === null) return <output className="quiet">…</output>;
  const { recordCount, tornBytes, problem } = cut;
  if (problem !== null) {
    return (
      <output className="cut-short tone-bad" title={problem}>
        {problem}
      </output>
    );
  }
  const all = segments.reduce((sum, segment) => sum + segment.recordCount, 0);
  return (
    <output className="cut-short">
      <b>
        {recordCount} of {all} records
      </b>
      {tornBytes === 0 ? " recovered" : `, ${tornBytes} B torn`}
    </output>
  );
}
