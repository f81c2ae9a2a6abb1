/** Reports lost and duplicated records from the facts that the clients' lines show, because no single event knows of all. */
import type { GroupHistory } from "../../../world/consumption/groupHistory.ts";
import type { DuplicateView, LossView } from "../../model/clients.ts";
import type { RichText } from "../../model/text.ts";
import { LOSSES_MAX } from "../../model/world.ts";
import type { WorldView } from "../../model/world.ts";
import { capitalize, joined, recordName, say, spelled } from "../richText.ts";
import { consumerHarms } from "./consumerHarm.ts";
import type { RecordHarm } from "./results.ts";
import type { Step } from "./step.ts";

type Scene = Pick<WorldView, "safety"> &
  Partial<Pick<WorldView, "losses" | "duplicates">> & {
    readonly raft?: Pick<WorldView["raft"], "followed">;
    readonly consumerGroups?: readonly GroupHistory[];
  };

/** These results have no event, and so take ids that none has. */
const [LOSS_ID, DUPLICATE_ID] = [-1, -2];

/** The harm since the user last did more than end a fault, worst first. */
export function recordHarms(scene: Scene, { isSetup, episodeStartUs }: Step): RecordHarm[] {
  if (isSetup || scene.raft?.followed !== undefined || scene.safety.violation !== null) return [];
  const losses = (scene.losses ?? []).filter(({ lostAtUs }) => lostAtUs >= episodeStartUs);
  const duplicates = (scene.duplicates ?? []).filter(({ atUs }) => atUs >= episodeStartUs);
  const suffered = consumerHarms(scene.consumerGroups ?? [], episodeStartUs);
  return [lost(losses), ...suffered, duplicated(duplicates)].filter((one) => one !== null);
}

/** "Record a", or a number of records and their partition, if they have only one. */
function recordsOf(all: readonly (LossView | DuplicateView)[]): RichText {
  const { key, partition } = all[0]!;
  const isPartial = all.length >= LOSSES_MAX || all.some((one) => "hasUnlistedOthers" in one);
  if (all.length === 1 && !isPartial && key !== undefined)
    return say`${capitalize(recordName(key))} is`;
  const number = isPartial ? `At least ${all.length}` : spelled(all.length);
  const place = all.every((one) => one.partition === partition)
    ? say` of ${{ text: partition, ref: `partition:${partition}` }}`
    : "";
  return say`${capitalize(number)} record${all.length === 1 ? "" : "s"}${place} ${all.length === 1 ? "is" : "are"}`;
}

function lost(all: readonly LossView[]): RecordHarm | null {
  const [first] = all;
  if (first === undefined) return null;
  const isAcknowledged = all.every(({ acks }) => acks !== "0");
  const [were, them] = all.length === 1 ? ["it was", "it"] : ["they were", "them"];
  return {
    eventId: LOSS_ID,
    atUs: Math.min(...all.map(({ lostAtUs }) => lostAtUs)),
    rank: "disaster",
    key: "disaster",
    isFirm: true,
    what: say`${recordsOf(all)} lost${isAcknowledged ? `, though ${were} acknowledged` : ""}.`,
    why: say`The partition leader does not have ${them}, and the producer is not notified.`,
    subject: first.subject,
  };
}

function duplicated(all: readonly DuplicateView[]): RecordHarm | null {
  const [first] = all;
  if (first === undefined) return null;
  const most = Math.max(...all.map(({ offsets }) => offsets.length));
  const times = most === 2 ? "twice" : all.length > 1 ? "more than once" : `${spelled(most)} times`;
  const offsets = joined(first.offsets.map((offset) => say`${offset}`));
  return {
    eventId: DUPLICATE_ID,
    atUs: first.atUs,
    rank: "duplicate",
    key: "duplicate",
    isFirm: false,
    what: say`${recordsOf(all)} stored ${times}.`,
    why: say`A producer that is not idempotent retried, so ${first.partition} has the same record at offsets ${offsets}.`,
    subject: first.subject,
  };
}
