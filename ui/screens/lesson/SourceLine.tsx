import type { ReactNode } from "react";
import type { CodeLine, CodeLines } from "./codeLines.ts";

export function SourceLine({
  line: { number, isDeciding, tokens },
}: {
  line: CodeLine;
}): ReactNode {
  const Text = isDeciding ? "mark" : "span";
  return (
    <div className={isDeciding ? "code-line deciding" : "code-line"}>
      <i aria-hidden="true">{number}</i>
      <Text>
        {tokens.map(([kind, text], at) => (
          <code key={at} className={`token-${kind}`}>
            {text}
          </code>
        ))}
      </Text>
    </div>
  );
}

export function SourceLink({ file, href }: CodeLines): ReactNode {
  return href === null ? (
    file
  ) : (
    <a href={href} target="_blank" rel="noopener noreferrer">
      {file}
    </a>
  );
}
