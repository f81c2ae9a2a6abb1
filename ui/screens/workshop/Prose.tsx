/** A task's text, with `code` in code font. Never use it for text from the engine. */
export function Prose({ text }: { text: string }) {
  return text.split("`").map((part, at) =>
    at % 2 === 0 ? (
      part
    ) : (
      <code key={at} className="inline-code">
        {part}
      </code>
    ),
  );
}
