import { plainText } from "@chronik/core/view/parts";
import type { ReactNode } from "react";
import { WhyButton } from "../../controls/WhyButton.tsx";
import { useView } from "../../pageContext.ts";
import { ExplainedText } from "../../shared/glyph/ExplainedText.tsx";
import { openingText } from "../../shared/openingText.ts";

/** A longer headline is set in smaller type, so that the ring keeps its size. */
const SHORT_MAX = 44;
/** A long word, such as an error's name, would break in the larger type. */
const isShort = (text: string): boolean => text.length <= SHORT_MAX && !/\S{20}/.test(text);

/** The latest event or the cluster's state, with its Why? button or, if there is no cause to trace, its reason. */
export function Headline(): ReactNode {
  const sentence = useView((state) => state.sentence);
  const atUs = useView((state) => state.sentenceAtUs);
  const isViolated = useView(({ world }) => world?.safety.violation != null);
  const hasFailed = useView((state) => state.boot === "failed");
  const opening = useView(({ scenario }) => openingText(scenario.title));
  const isReal = useView((state) => state.realBrokers != null);
  // A step's summary continues in its second sentence.
  const isManual = useView(({ world }) => world?.raft.followed?.isManual === true);
  const ofMessage = useView(({ message }) =>
    message === "missing" ? undefined : message?.headline,
  );
  if (ofMessage !== undefined) {
    return (
      <div className={isShort(plainText(ofMessage)) ? "headline" : "headline long"}>
        <h1>
          <ExplainedText text={ofMessage} />
        </h1>
      </div>
    );
  }
  if (sentence === null) {
    return (
      <div className="headline">
        <h1>{hasFailed ? "The cluster could not start." : opening}</h1>
      </div>
    );
  }
  const { what, why, subject } = sentence;
  const isTraced = subject !== undefined && !isReal;
  const isAlone = isTraced && !isViolated && !isManual;
  return (
    <div className={isAlone && isShort(plainText(what)) ? "headline" : "headline long"}>
      <h1>
        <ExplainedText text={what} />
      </h1>{" "}
      {isTraced ? <WhyButton subject={subject} atUs={atUs} fact="Explain the headline" /> : null}
      {isAlone ? null : (
        <p>
          <ExplainedText text={why} />
        </p>
      )}
    </div>
  );
}
