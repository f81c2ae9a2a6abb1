import type { PartitionView, SentRecordView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { Actionable } from "../marks/Actionable.tsx";
import { Cell } from "../marks/Cell.tsx";
import { ClientPill } from "../marks/ClientPill.tsx";
import { Label } from "../marks/Label.tsx";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { MARGIN } from "./diskLayout.ts";
import type { Band } from "./diskLayout.ts";
import { acknowledgedLabel, acknowledgedTokens, heldToken } from "./diskRow.ts";
import type { NodeFacts } from "./diskRow.ts";
import { footerLayout } from "./footerLayout.ts";
import { NodeButton, nodeText } from "./NodeButton.tsx";

interface FooterProps {
  readonly band: Band;
  readonly partition: PartitionView | null;
  readonly sent: readonly SentRecordView[];
  /** The total of the running producers, whose records are not in `sent`; null if there are none. */
  readonly running: string | null;
  readonly replicas: readonly NodeFacts[];
  /** The replicas that have no row of their own. */
  readonly others: readonly NodeFacts[];
}

/** The records that the producer believes are safe, and the ones that the other replicas hold. */
export function Footer(props: FooterProps): ReactNode {
  const { band, partition, sent, running, replicas, others } = props;
  const box = useSceneBox();
  const size = Math.max(
    Math.min(band.height * 0.6, box.small * 2.5),
    band.height - 2.3 * box.small,
  );
  const y = band.y + band.height - size / 2 - Math.max(MARGIN, band.height - size * 1.6);
  const pillWidth = textWidth("Producer", box.small, { isStrong: true }) + size * 0.7;
  const acknowledged = partition === null ? [] : acknowledgedTokens(sent, partition.name, replicas);
  const hasSent = sent.some((record) => record.partition === partition?.name);
  const producerLabel =
    box.width < 62 * box.small || acknowledged.length === 0 || partition === null
      ? `acknowledged${acknowledged.length === 0 ? ": none" : ""}`
      : acknowledgedLabel(sent, partition.name);
  const total = running === null ? "" : `${running} in ${partition?.topic}`;
  const members = [
    ...(partition === null ? [] : [{ node: null, tokens: acknowledged }]),
    ...others.map(({ node, path }) => ({ node, tokens: path.items.map(heldToken) })),
  ];
  const groups = members.map(({ node, tokens }) => ({
    markWidth: node === null ? pillWidth : size,
    label: node === null ? (hasSent ? producerLabel : total) : nodeText(node, partition),
    cellCount: tokens.length,
  }));
  const pitch = size * (box.width < 40 * box.small ? 0.9 : 1.12);
  const placed = footerLayout(groups, box, pitch);
  const lost = acknowledged.filter(({ look }) => look === "lost").map(({ text }) => text);
  const lossX = (placed[0]?.cellsX ?? 0) + (placed[0]?.cellCount ?? 0) * pitch + box.small * 0.6;
  const lossSize = size > 3 * box.small ? box.large * 1.3 : box.text;
  const loss = firstFitting(
    [`Acknowledged, but lost: ${lost.join(", ")}`, `lost: ${lost.join(", ")}`, "lost"],
    (placed[1]?.x ?? box.width) - lossX - MARGIN,
    lossSize,
    { isStrong: true },
  );
  return (
    <g>
      <path className="stroke-hair thin" d={`M${MARGIN} ${band.y}H${box.width - MARGIN}`} />
      {lost.length === 0 ? null : (
        <Label x={lossX} y={y} size={lossSize} tone="bad" isStrong>
          {loss}
        </Label>
      )}
      {placed.map(({ x, markWidth, label, cellCount, cellsX }, at) => {
        const { node, tokens } = members[at]!;
        return (
          <g key={node?.name ?? "producer"}>
            {node === null ? (
              <Actionable
                of="client:c1"
                label="Producer"
                x={x - 3}
                y={y - size / 2 - 3}
                width={markWidth + 6}
                height={size + 6}
                isRound
              >
                <ClientPill
                  x={x + markWidth / 2}
                  y={y}
                  width={markWidth}
                  height={size}
                  text="Producer"
                  mark="producer"
                />
              </Actionable>
            ) : (
              <NodeButton x={x + size / 2} y={y} size={size} node={node} partition={partition} />
            )}
            <Label x={x + markWidth + box.small * 0.6} y={y} tone="quiet">
              {label}
            </Label>
            {tokens
              .slice(tokens.length - cellCount)
              .map(({ id, look, text, note, hue, mark }, place) => (
                <Cell
                  key={id}
                  x={cellsX + place * pitch}
                  y={y - size / 2}
                  width={pitch - 3}
                  height={size}
                  look={look === "damaged" ? "lost" : look}
                  text={text}
                  note={note}
                  hue={hue}
                  mark={mark}
                />
              ))}
          </g>
        );
      })}
    </g>
  );
}
