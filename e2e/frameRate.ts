/** Runs in the page. Each frame counts as 1/60 s, so that the machine's load does not change what it draws. */
export function fixFrameRate(): void {
  const request = requestAnimationFrame;
  let [lastMs, count] = [0, 0];
  window.requestAnimationFrame = (callback) =>
    request((wallMs) => {
      if (wallMs !== lastMs) [lastMs, count] = [wallMs, count + 1];
      callback((count * 1_000) / 60);
    });
}
