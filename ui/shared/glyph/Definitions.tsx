const HUES = Array.from({ length: 12 }, (_, hue) => hue);
const ROTATED = "rotate(45)";

/** The patterns shared by all drawings. Hatching marks data that a crash would lose. */
export function Definitions() {
  return (
    <svg className="definitions" aria-hidden="true" width="0" height="0">
      <defs>
        {HUES.map((hue) => (
          <Hatch key={hue} id={`hatch-${hue}`} token={`term-${hue}`} />
        ))}
        <Hatch id="hatch-client" token="message-client" />
        <Hatch id="hatch-ink" token="ink-secondary" />
      </defs>
    </svg>
  );
}

function Hatch({ id, token }: { id: string; token: string }) {
  return (
    <pattern id={id} width="5" height="5" patternUnits="userSpaceOnUse" patternTransform={ROTATED}>
      <rect className="hatch-ground" width="5" height="5" />
      <rect fill={`var(--${token})`} width="2.4" height="5" />
    </pattern>
  );
}
