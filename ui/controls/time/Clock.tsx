import { useRef } from "react";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { setText } from "../../shared/setText.ts";
import { formatSeconds } from "../../shared/timeText.ts";

/**
 * The simulated time. The box's width depends only on the number of digits; otherwise every frame would
 * trigger a layout of the whole page.
 */
export function Clock() {
  const box = useRef<HTMLElement>(null);
  const text = useRef<HTMLSpanElement>(null);
  useReadout((nowUs) => {
    const moment = formatSeconds(nowUs);
    const width = `${moment.length}ch`;
    if (box.current !== null && box.current.style.width !== width) box.current.style.width = width;
    setText(text.current, moment);
  });
  return (
    <b ref={box} role="timer" aria-label="Simulated time" aria-live="off">
      <span ref={text} />
    </b>
  );
}
