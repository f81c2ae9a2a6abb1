/** The space that a scene fills, and its three text sizes, all in CSS pixels. */
export interface SceneBox {
  readonly width: number;
  readonly height: number;
  /** The smallest text allowed. */
  readonly small: number;
  readonly text: number;
  readonly large: number;
}

const ROOMY = { width: 760, height: 460 };
const HUGE = { width: 1200, height: 820 };

/** `wall` is the projector's scale (`--wall`), or null on an ordinary screen. */
export function sceneBox(width: number, height: number, wall: number | null = null): SceneBox {
  if (wall !== null) {
    const small = Math.ceil(20 * wall);
    return { width, height, small, text: small, large: Math.ceil(24 * wall) };
  }
  if (width >= HUGE.width && height >= HUGE.height)
    return { width, height, small: 16, text: 18, large: 21 };
  return width >= ROOMY.width && height >= ROOMY.height
    ? { width, height, small: 13, text: 15, large: 17 }
    : { width, height, small: 12, text: 13, large: 15 };
}
