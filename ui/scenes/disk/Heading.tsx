import { isEqual } from "@chronik/core/base";
import type { NodeView, PartitionView } from "@chronik/core/view";
import { memo } from "react";
import type { ReactNode } from "react";
import { conditionText } from "../marks/condition.ts";
import { Fitting, Label, Line, Span } from "../marks/Label.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { MARGIN } from "./diskLayout.ts";
import type { DiskLayout } from "./diskLayout.ts";
import { NodeButton, nodeText } from "./NodeButton.tsx";

interface HeadingProps {
  readonly layout: DiskLayout;
  /** Null if every replica has a row. */
  readonly node: NodeView | null;
  readonly partition: PartitionView | null;
}

/** The scene's subject. */
export function Heading({ layout, node, partition }: HeadingProps): ReactNode {
  const { width, small, text, large } = useSceneBox();
  const { title, isRoomy } = layout;
  const log = partition?.name ?? "the metadata log";
  const size = title.height * (isRoomy ? 0.72 : 0.66);
  const y = node === null ? title.height / 2 : title.height - size / 2 - 4;
  const x = node === null ? MARGIN : MARGIN + size + small;
  const subject = node === null ? `Every replica of ${log}` : `Inside ${node.name}`;
  const role = node === null ? null : nodeText(node, partition);
  const details =
    role === null
      ? []
      : node && conditionText(node)
        ? [`, ${role}`]
        : [`, ${role} of ${log}`, `, ${role}`];
  return (
    <g>
      {node === null ? null : (
        <NodeButton x={MARGIN + size / 2} y={y} size={size} node={node} partition={partition} />
      )}
      <Label x={x} y={y} width={width - x} size={isRoomy ? large : text} tone="quiet">
        <Span tone="ink" isStrong>
          {subject}
        </Span>
        <Fitting texts={[...details, ""]} />
      </Label>
    </g>
  );
}

/** The names of the three places. */
export const ColumnNames = memo(function ColumnNames({
  layout,
}: Pick<HeadingProps, "layout">): ReactNode {
  const { small, text, large } = useSceneBox();
  const { heads, isRoomy } = layout;
  const columns = [
    [layout.memory, ["Process memory", "Process"], "owned by the broker"],
    [layout.cache, ["Page cache"], "owned by the kernel"],
    [layout.disk, ["Disk"], "durable"],
  ] as const;
  return columns.map(
    ([column, names, owner]) =>
      column && (
        <Label
          key={owner}
          x={column.x + column.width / 2}
          y={heads.y + heads.height * 0.58}
          anchor="middle"
          width={column.width + 2 * small}
        >
          <Line size={isRoomy ? large * 1.25 : text} isStrong>
            <Fitting texts={names} />
          </Line>
          {isRoomy ? <Line tone="quiet">{owner}</Line> : null}
        </Label>
      ),
  );
}, isEqual);
