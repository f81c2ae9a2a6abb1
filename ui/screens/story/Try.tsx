import { ExplainedText } from "../../shared/glyph/ExplainedText.tsx";
import { useView } from "../../pageContext.ts";
import { TryButton } from "./TryButton.tsx";

const say = (text: string) => [{ text, ref: null }];

/** A suggested action with its explanation. Its predictions hold only for the shipped code in the simulator. */
export function Try() {
  const suggestion = useView((state) => state.world?.suggestion ?? null);
  const isReal = useView((state) => state.realBrokers != null);
  const isEdited = useView((state) => state.editedCode !== null);
  if (isReal || isEdited) return null;
  if (suggestion === null) return <section className="try" aria-label="Try" />;
  return (
    <section className="try" aria-label="Try">
      <p className="small quiet">Try</p>
      <h2>{suggestion.title}</h2>
      <p className="text">
        <ExplainedText text={say(suggestion.text)} />
      </p>
      <TryButton action={suggestion.action} />
      {suggestion.watchFor === "" ? null : (
        <p className="small quiet watch">
          <span className="strong">Next:</span> <ExplainedText text={say(suggestion.watchFor)} />
        </p>
      )}
    </section>
  );
}
