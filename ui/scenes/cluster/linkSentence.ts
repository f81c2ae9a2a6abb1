import type { LinkView } from "@chronik/core/view";

/** A link's accessible name: "Link n1 to n2; cut from n2 to n1". */
export function linkSentence(from: string, to: string, faults: readonly LinkView[]): string {
  const there = faultOf(from, to, faults);
  const back = faultOf(to, from, faults);
  const link = `Link ${from} to ${to}`;
  if (there === back) return there === "" ? link : `${link}; ${there}`;
  return [
    link,
    ...(there === "" ? [] : [`${there} from ${from} to ${to}`]),
    ...(back === "" ? [] : [`${back} from ${to} to ${from}`]),
  ].join("; ");
}

/** The faults in one direction, such as "20% loss, 50 ms delay"; "" if there are none. */
export function linkFaultText({ isCut, lossPercent, extraLatencyUs }: LinkView): string {
  if (isCut) return "cut";
  return [
    ...(lossPercent > 0 ? [`${lossPercent}% loss`] : []),
    ...(extraLatencyUs > 0 ? [`${extraLatencyUs / 1000} ms delay`] : []),
  ].join(", ");
}

function faultOf(from: string, to: string, faults: readonly LinkView[]): string {
  const fault = faults.find((link) => link.from === from && link.to === to);
  return fault === undefined ? "" : linkFaultText(fault);
}
