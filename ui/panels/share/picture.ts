import type { PagePort } from "../../pageContext.ts";
import { download } from "./download.ts";
import type { Drawing } from "./drawing.ts";
import { showsBoard } from "../../screens/lab/tools/tabs.ts";

/** The parts of the page that can be saved as an image. */
export const PICTURES = {
  cluster: { name: "cluster", selector: '.lab-body, [data-scene], section[aria-label="Cluster"]' },
  lanes: { name: "space-time diagram", selector: ".all-events-diagram" },
} as const;

export type PictureName = keyof typeof PICTURES;

/** Saves the image and returns a status message. */
export async function savePicture(
  page: PagePort,
  what: PictureName,
  format: "SVG" | "PNG",
  title: string,
  fileName: string,
): Promise<string> {
  const renderer = await import("./drawing.ts").catch(() => null);
  if (renderer === null) return "Could not load the image renderer. Try again, or reload.";
  const drawing = await draw(page, what, (root) => renderer.drawingOf(root, title));
  if (drawing === null) return `The ${PICTURES[what].name} is not shown on this screen.`;
  if (format === "SVG") {
    const file = `${fileName}-${what}.svg`;
    return download(file, drawing.text, "image/svg+xml");
  }
  const canvas = await paint(drawing, PNG_SCALE);
  const blob = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve));
  if (blob === null) return "This browser could not render the image.";
  const file = `${fileName}-${what}.png`;
  return download(file, blob);
}

/** The diagram exists only while it is selected, and the tools cover the ring, so drawing may change the selection. */
async function draw(
  { store, dispatch }: PagePort,
  what: PictureName,
  render: (root: Element) => Promise<Drawing>,
): Promise<Drawing | null> {
  const { selection, route } = store.getState();
  const isHidden =
    what === "lanes"
      ? selection?.kind !== "messages"
      : selection !== null && showsBoard(store.getState());
  const mustSelect = route.screen === "lab" && isHidden;
  if (mustSelect) {
    dispatch({ kind: "select", selection: what === "lanes" ? { kind: "messages" } : null });
    // One frame to mount the diagram, and one to draw it at its measured size.
    await nextFrame();
    await nextFrame();
  }
  try {
    const root = document.querySelector(PICTURES[what].selector);
    return root && (await render(root));
  } finally {
    if (mustSelect) dispatch({ kind: "select", selection });
  }
}

const nextFrame = (): Promise<number> => new Promise((resolve) => requestAnimationFrame(resolve));

const PNG_SCALE = 2;

/** Renders the SVG to a canvas. */
async function paint({ text, width, height }: Drawing, scale: number): Promise<HTMLCanvasElement> {
  const url = URL.createObjectURL(new Blob([text], { type: "image/svg+xml" }));
  try {
    const image = new Image();
    image.src = url;
    await image.decode();
    const canvas = document.createElement("canvas");
    canvas.width = width * scale;
    canvas.height = height * scale;
    canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
    return canvas;
  } finally {
    URL.revokeObjectURL(url);
  }
}
