const HUES = [0, 1, 2, 3, 4, 5];
const ROTATED = "rotate(45)";

/** The patterns shared by all drawings. Hatching marks data that a crash would lose. */
export function Definitions() {
  return (
    <svg className="definitions" aria-hidden="true" width="0" height="0">
      <defs>
        {HUES.map((hue) => (
          <Hatch key={hue} id={`hatch-${hue}`} className={`term-${hue}`} />
        ))}
        <Hatch id="hatch-client" className="fill-client" />
        <Hatch id="hatch-ink" className="fill-ink-2" />
      </defs>
    </svg>
  );
}

function Hatch({ id, className }: { id: string; className: string }) {
  return (
    <pattern id={id} width="5" height="5" patternUnits="userSpaceOnUse" patternTransform={ROTATED}>
      <rect className="hatch-ground" width="5" height="5" />
      <rect className={className} width="2.4" height="5" />
    </pattern>
  );
}
