import { clusterLayout } from "../../../scenes/cluster/clusterLayout.ts";
import { sceneBox } from "../../../scenes/textSizes.ts";
import { TWO_COLUMNS, WIDE, WIDER_THAN_PHONE } from "../../../shared/breakpoints.ts";
import { fit } from "../fit/concessions.ts";

const matches = (query: string): boolean => matchMedia(query).matches;

/** Lays out the introduction of index.html as `LessonScreen` will, so that nothing moves when React replaces it. */
export function layOutFirstPicture(picture: Element): void {
  const lesson = picture.querySelector("main")!;
  const isPhone = !matches(WIDER_THAN_PHONE);
  const arrangement = matches(WIDE) ? "beside" : matches(TWO_COLUMNS) ? "below" : "stacked";
  picture.classList.toggle("phone", isPhone);
  lesson.className = `lesson lesson-${arrangement}${isPhone ? " lesson-alone" : ""}`;
  fit(lesson, "words");
  placeNodes(picture.querySelector(".lesson-scene")!);
}

function placeNodes(scene: HTMLElement): void {
  const nodes = scene.querySelectorAll(".mark-node");
  const { seats, radius } = clusterLayout(sceneBox(scene.clientWidth, scene.clientHeight), {
    nodeCount: nodes.length,
    hasDisks: true,
    rowCount: 1,
  });
  // The nodes are drawn with a radius of 100.
  seats.forEach(({ x, y }, at) =>
    nodes[at]!.setAttribute("transform", `translate(${x} ${y}) scale(${radius / 100})`),
  );
  scene
    .querySelector("polygon")!
    .setAttribute("points", seats.map(({ x, y }) => `${x},${y}`).join(" "));
}
