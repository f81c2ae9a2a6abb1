import type { ActionOf, GroupView } from "@chronik/core/view";
import { Word } from "../../shared/glyph/Word.tsx";
import { useAct, useView } from "../../pageContext.ts";
import { partitionRanges } from "./partitionRanges.ts";

const NO_GROUPS: readonly GroupView[] = [];
const OFFSETS_MAX = 8;

/** Consumer groups: their members, assignments and committed offsets. */
export function Groups() {
  const groups = useView((state) => state.world?.groups ?? NO_GROUPS);
  return groups.map((group) => <Group key={group.name} group={group} />);
}

function Group({ group }: { group: GroupView }) {
  const { name, protocol, state, generation, coordinator, members, offsets } = group;
  const isLong = offsets.length > OFFSETS_MAX;
  const shown = isLong ? offsets.toSorted((a, b) => b.lag - a.lag).slice(0, OFFSETS_MAX) : offsets;
  return (
    <section className="group small" aria-label={`Group ${name}`}>
      <div className="group-row">
        <p className="grow">
          <b>{name}</b> <span className={state === "stable" ? "quiet" : "tone-warn"}>{state}</span>
          <span className="quiet">
            ,{" "}
            {protocol === "consumer" ? (
              <>
                <Word of="KIP-848">KIP-848</Word>, epoch
              </>
            ) : (
              <Word of="generation">generation</Word>
            )}{" "}
            {generation}, coordinated by {coordinator}
          </span>
        </p>
        {members.length === 0 ? null : <GroupButton action={{ kind: "rebalance", group: name }} />}
      </div>
      <ul>
        {members.map(({ id, isLeader, epoch, assignment }) => (
          <li key={id} className="group-row">
            <p className="grow">
              <span className="code">{id}</span>
              {isLeader ? " (group leader)" : ""}
              {epoch === undefined ? "" : ` (epoch ${epoch})`}{" "}
              <span className={assignment === null ? "quiet" : ""}>
                {assignment === null || assignment.length === 0
                  ? "no partitions"
                  : partitionRanges(assignment)}
              </span>
            </p>
            <GroupButton action={{ kind: "expireMember", group: name, member: id }} />
          </li>
        ))}
      </ul>
      {offsets.length === 0 ? null : (
        <table className="facts-table" aria-label={`Offsets for group ${name}`}>
          <thead>
            <tr>
              <th scope="col">partition</th>
              <th scope="col">committed</th>
              <th scope="col">before that</th>
              <th scope="col">
                <Word of="lag">lag</Word>
              </th>
            </tr>
          </thead>
          <tbody>
            {shown.map(({ partition, committed, earlier, lag }) => (
              <tr key={partition}>
                <th scope="row">{partition}</th>
                <td>{committed}</td>
                <td className="quiet">{earlier.join(", ")}</td>
                <td>{lag}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {isLong ? (
        <p className="quiet">and {offsets.length - OFFSETS_MAX} more with equal or lower lag</p>
      ) : null}
    </section>
  );
}

/** Rebalances a group or expires a member. Real brokers support neither. */
function GroupButton({ action }: { action: ActionOf<"rebalance" | "expireMember"> }) {
  const act = useAct();
  const isReal = useView(({ realBrokers }) => realBrokers != null);
  if (isReal) return null;
  const [verb, object] =
    action.kind === "rebalance"
      ? ["Rebalance", `group ${action.group}`]
      : ["Expire", action.member];
  return (
    <button
      type="button"
      className="button small-button"
      aria-label={`${verb} ${object}`}
      onClick={() => act(action)}
    >
      {verb}
    </button>
  );
}
