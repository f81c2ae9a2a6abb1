import type { PartitionView } from "@chronik/core/view";
import { Task } from "../../controls/form/Task.tsx";
import { Word } from "../../shared/glyph/Word.tsx";
import { useAct, useView } from "../../pageContext.ts";

const NO_PARTITIONS: Readonly<Record<string, PartitionView>> = {};

/** Every topic with its configuration, and the election of preferred leaders. */
export function Topics() {
  const act = useAct();
  const partitions = useView((state) => state.world?.partitions ?? NO_PARTITIONS);
  const topics = groupByTopic(partitions);
  return (
    <>
      <table className="facts-table small" aria-label="Topics">
        <thead>
          <tr>
            <th scope="col">topic</th>
            <th scope="col">partitions</th>
            <th scope="col">replicas</th>
            <th scope="col">
              <Word of="min ISR">min ISR</Word>
            </th>
            <th scope="col">mode</th>
            <th scope="col">
              <span className="hidden-text">actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {topics.map(({ topic, count, first }) => (
            <tr key={topic}>
              <th scope="row">{topic}</th>
              <td>{count}</td>
              <td>{first.replicas.length - first.addingReplicas.length}</td>
              <td>{first.mode === "raft" ? "majority" : first.minInsyncReplicas}</td>
              <td>
                {first.mode}
                {first.uncleanElection ? ", unclean" : ""}
              </td>
              <td>
                {topic.startsWith("__") ? (
                  <span className="quiet">internal</span>
                ) : (
                  <button
                    type="button"
                    className="button small-button"
                    aria-label={`Delete topic ${topic}`}
                    onClick={() => act({ kind: "deleteTopic", topic })}
                  >
                    Delete
                  </button>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <Task
        title="Preferred leaders"
        summary="Let each partition’s first replica lead."
        verb="Elect"
        action="Elect preferred leaders"
        onSend={() =>
          act({ kind: "admin", command: { kind: "electPreferredLeaders", topic: null } })
        }
      />
    </>
  );
}

interface Topic {
  readonly topic: string;
  readonly count: number;
  readonly first: PartitionView;
}

function groupByTopic(partitions: Readonly<Record<string, PartitionView>>): readonly Topic[] {
  const topics = new Map<string, Topic>();
  for (const first of Object.values(partitions)) {
    const known = topics.get(first.topic);
    const count = (known?.count ?? 0) + 1;
    topics.set(first.topic, { topic: first.topic, first: known?.first ?? first, count });
  }
  return [...topics.values()];
}
