import type { ReactNode } from "react";
import { useDetails } from "../../shared/hooks/useDetails.ts";
import { useView } from "../../pageContext.ts";
import { defaultPartition } from "../defaultPartition.ts";
import { EmptyScene } from "../marks/EmptyScene.tsx";
import type { SceneProps } from "../scene.ts";
import { PartitionFigure } from "./PartitionFigure.tsx";
import { partitionPicture } from "./partitionPicture.ts";
import { focusOf } from "./picture.ts";
import type { PartitionSpec } from "./spec.ts";
import { TopicFigure } from "./TopicFigure.tsx";
import { topicPicture } from "./topicPicture.ts";
import { usePicture } from "./usePicture.ts";

export function PartitionScene(props: SceneProps<PartitionSpec>): ReactNode {
  const { spec, isAnswerHidden, before } = props;
  const name = useView((state) => spec.topic ?? spec.partition ?? defaultPartition(state));
  useDetails("drawn", name);
  const focus = focusOf(spec, isAnswerHidden, before);
  const picture = usePicture((world) =>
    (spec.topic === undefined ? partitionPicture : topicPicture)(world, name ?? "", focus),
  );
  if (picture === null) return <EmptyScene words="There is no topic yet." />;
  return "replicas" in picture ? (
    <PartitionFigure picture={picture} />
  ) : (
    <TopicFigure picture={picture} />
  );
}
