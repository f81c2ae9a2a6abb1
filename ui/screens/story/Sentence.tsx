import { ExplainedText } from "../../shared/glyph/ExplainedText.tsx";
import { Rich } from "../../shared/glyph/Rich.tsx";
import { useView } from "../../pageContext.ts";

/** The status line: the latest event and its cause, or the cluster's state. */
export function Sentence() {
  const sentence = useView((state) => state.sentence);
  const failed = useView((state) => state.boot === "failed");
  if (sentence === null) {
    return (
      <div className="say">
        <h1>{failed ? "The cluster could not start." : "The cluster is starting."}</h1>
        <p className="why">
          {failed ? "" : "The brokers are reading their disks and electing a controller."}
        </p>
      </div>
    );
  }
  return (
    <div className="say">
      <div>
        <h1>
          <Rich text={sentence.what} />
        </h1>
        <p className="why">
          <ExplainedText text={sentence.why} />
        </p>
      </div>
    </div>
  );
}
