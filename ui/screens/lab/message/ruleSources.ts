import type { RuleId, RuleView } from "@chronik/core/view";
import term from "lines:core/raft/step.ts#term";
import role from "lines:core/raft/step.ts#role";
import timer from "lines:core/raft/step.ts#timer";
import lease from "lines:core/raft/election.ts#a-real-outage";
import vote from "lines:core/raft/election.ts#two-ask-at-once";
import tally from "lines:core/raft/election.ts#a-leader-is-elected";
import upToDate from "lines:core/raft/log/log.ts#the-election-restriction";
import consistency from "lines:core/raft/log/log.ts#consistency";
import conflict from "lines:core/raft/log/log.ts#conflict";
import store from "lines:core/raft/log/log.ts#store";
import follow from "lines:core/raft/log/log.ts#follow";
import commit from "lines:core/raft/log/log.ts#commit";
import outdated from "lines:core/raft/replication.ts#outdated";
import match from "lines:core/raft/replication.ts#match";
import retry from "lines:core/raft/replication.ts#retry";
import probe from "lines:core/raft/replication.ts#probe";
import newer from "lines:core/raft/replication.ts#newer";
import retain from "lines:core/raft/replication.ts#retain";
import discard from "lines:core/raft/replication.ts#discard";
import reset from "lines:core/raft/replication.ts#reset";
import newerTerm from "lines:core/raft/step.ts#the-old-leader-returns";
import type { CodeLines } from "../../lesson/codeLines.ts";

const SOURCES: Readonly<Record<RuleId, CodeLines>> = {
  term,
  role,
  timer,
  lease,
  vote,
  tally,
  upToDate,
  consistency,
  conflict,
  store,
  follow,
  commit,
  outdated,
  match,
  retry,
  probe,
  newer,
  retain,
  discard,
  reset,
};

/** The lines of the core that decide a rule, with one line of context on each side. */
export function sourceOf({ id, verdict }: RuleView): CodeLines {
  const source = id === "term" && verdict === "passed" ? newerTerm : SOURCES[id];
  const first = source.lines.findIndex(({ isDeciding }) => isDeciding);
  const last = source.lines.findLastIndex(({ isDeciding }) => isDeciding);
  return { ...source, lines: source.lines.slice(Math.max(0, first - 1), last + 2) };
}
