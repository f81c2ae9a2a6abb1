import type { NodeView, PartitionView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { conditionText } from "../marks/condition.ts";
import { Label, Span } from "../marks/Label.tsx";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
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

/** The scene's subject, and the names of its three places. */
export function Heading({ layout, node, partition }: HeadingProps): ReactNode {
  const { width, small, text, large } = useSceneBox();
  const { title, heads, isRoomy } = layout;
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
  const titleSize = isRoomy ? large : text;
  const columns = [
    [layout.memory, ["Process memory", "Process"], "owned by the broker"],
    [layout.cache, ["Page cache"], "owned by the kernel"],
    [layout.disk, ["Disk"], "durable"],
  ] as const;
  const headSize = isRoomy ? large * 1.25 : text;
  return (
    <g>
      {node === null ? null : (
        <NodeButton x={MARGIN + size / 2} y={y} size={size} node={node} partition={partition} />
      )}
      <Label x={x} y={y} size={titleSize} tone="quiet">
        <Span tone="ink" isStrong>
          {subject}
        </Span>
        {firstFitting(
          details,
          width - x - textWidth(subject, titleSize, { isStrong: true }),
          titleSize,
        )}
      </Label>
      {columns.map(([column, names, owner]) => {
        if (column === null) return null;
        const middle = column.x + column.width / 2;
        return (
          <g key={owner}>
            <Label
              x={middle}
              y={heads.y + heads.height * (isRoomy ? 0.42 : 0.55)}
              anchor="middle"
              size={headSize}
              isStrong
            >
              {firstFitting(names, column.width + small, headSize, { isStrong: true }) ||
                names.at(-1)}
            </Label>
            {isRoomy ? (
              <Label x={middle} y={heads.y + heads.height * 0.8} anchor="middle" tone="quiet">
                {owner}
              </Label>
            ) : null}
          </g>
        );
      })}
    </g>
  );
}
