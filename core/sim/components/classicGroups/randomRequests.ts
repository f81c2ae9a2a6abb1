/** The requests of a classic group. Most apply to the group as it is, and some get one field wrong. */
import { SUBSCRIPTION } from "../../../broker/groups/consumer/classicFormats.ts";
import type { Sender } from "../../../broker/groups/group.ts";
import type { JoinGroupRequest, SyncGroupRequest } from "../../../wire/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import type {
  Member,
  Protocols,
  SpecifiedGroup,
} from "../../checkers/classicGroups/specifiedGroup.ts";
import { GROUP_ID, TOPIC } from "./specifiedOffsets.ts";

const MEMBERS_MAX = 4;
/** None is a multiple of the tick, because a timeout may end on the tick at its deadline or on the next one. */
const TIMEOUTS_MS = [350, 850, 2_050, 400_050] as const;
const ASSIGNORS = [
  ["range", "sticky"],
  ["sticky", "range"],
] as const;

/** Usually a member that `isDue`, if there is one. */
export function anySender(
  { members, generation }: SpecifiedGroup,
  chance: Chance,
  isDue: (member: Member) => boolean = () => true,
): Sender & { readonly groupId: string } {
  const due = members.some(isDue) && chance.below(6) > 0 ? members.filter(isDue) : members;
  const nobody = { groupId: GROUP_ID, generationId: -1, memberId: "", groupInstanceId: null };
  if (due.length === 0) return nobody;
  const { memberId, groupInstanceId } = pick(chance, due);
  const sender = { ...nobody, generationId: generation, memberId, groupInstanceId };
  const mistakes = [
    { generationId: pick(chance, [-1, 0]) },
    { memberId: pick(chance, ["", "gone"]) },
    nobody,
  ];
  const mistake = pick<Partial<Sender>>(chance, [...mistakes, { groupInstanceId: "a" }]);
  return chance.below(8) === 0 ? { ...sender, ...mistake } : sender;
}

/** A new member, one with an issued id, a known one, or a static one that has restarted. */
export function anyJoin(group: SpecifiedGroup, chance: Chance, isNew: boolean): JoinGroupRequest {
  const { members, issued } = group;
  const [issuedId] = issued.keys();
  const newcomer =
    issuedId === undefined || chance.below(8) === 0
      ? { memberId: issuedId ?? "", groupInstanceId: pick(chance, [null, null, "a", "b"]) }
      : { memberId: issuedId, groupInstanceId: null };
  const known = anySender(group, chance, ({ join }) => join === null);
  const hasRestarted = known.groupInstanceId !== null && chance.below(3) === 0;
  const own = members.find(({ memberId }) => memberId === known.memberId)?.protocols;
  const isNewcomer = isNew && members.length < MEMBERS_MAX;
  const { memberId, groupInstanceId } = isNewcomer ? newcomer : known;
  return {
    api: "joinGroup",
    groupId: GROUP_ID,
    memberId: hasRestarted && !isNewcomer ? "" : memberId,
    groupInstanceId,
    sessionTimeoutMs: pick(chance, TIMEOUTS_MS),
    rebalanceTimeoutMs: pick(chance, TIMEOUTS_MS),
    protocolType:
      chance.below(8) === 0 ? "connect" : (members[0] && group.protocolType) || "consumer",
    protocols: own && !isNewcomer && chance.below(3) > 0 ? own : anyProtocols(chance),
    reason: null,
  };
}

function anyProtocols(chance: Chance): Protocols {
  const names = pick(chance, ASSIGNORS).slice(chance.below(10) === 0 ? 1 : 0);
  return names.map((name) => {
    const topicNames = pick(chance, [[TOPIC], ["other"], []]);
    const valid = SUBSCRIPTION.encode({ topicNames, owned: [], rackId: null }, 0);
    // The user data is cut short, or the number of topics is negative or too large.
    const malformed = [valid.slice(0, -1), valid.with(2, 0xff), valid.with(2, 0x7f)];
    return { name, metadata: chance.below(8) === 0 ? pick(chance, malformed) : valid };
  });
}

export function anySync(group: SpecifiedGroup, chance: Chance): SyncGroupRequest {
  const { members, protocolType, protocolName } = group;
  const assignments = members.slice(chance.below(2)).map(({ memberId }) => {
    return { memberId, assignment: Uint8Array.of(chance.below(256)) };
  });
  const sender = anySender(group, chance, ({ hasSynced }) => !hasSynced);
  return { api: "syncGroup", ...sender, protocolType, protocolName, assignments };
}
