/** Films a page on a stopped clock, so that the frames show its real-time pace however busy the machine is. */

/** Playwright's clock has an animation frame this often. */
const TICK_MS = 16;
export const FRAME_MS = 5 * TICK_MS;
const POINTER_FRAMES = 5;

export class Film {
  /** @type {Buffer[]} PNG images, `FRAME_MS` apart. */
  frames = [];
  #page;
  #pointer = { x: 0, y: 0 };

  /** @param {import("@playwright/test").Page} page A page that has not loaded yet. */
  static async prepare(page) {
    await page.clock.install();
    await page.addInitScript(watchSession);
  }

  /** @param {import("@playwright/test").Page} page */
  constructor(page) {
    this.#page = page;
  }

  /**
   * Stops the page's clocks, and draws a pointer, which screenshots lack.
   *
   * @param {{ x: number, y: number }} pointer
   */
  async start(pointer) {
    const page = this.#page;
    await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 60_000);
    const devTools = await page.context().newCDPSession(page);
    await devTools.send("Animation.setPlaybackRate", { playbackRate: 0 });
    // A worker that runs out of time responds with less than was requested.
    for (const worker of page.workers()) await worker.evaluate(() => (performance.now = () => 0));
    await page.evaluate(addPointer);
    await this.#movePointer(pointer);
  }

  /** @param {number} ms */
  async play(ms) {
    for (let playedMs = 0; playedMs < ms; playedMs += FRAME_MS) await this.#shoot();
  }

  /**
   * @param {import("@playwright/test").Locator} sign
   * @param {number} msMax
   */
  async playUntil(sign, msMax) {
    for (let playedMs = 0; (await sign.count()) === 0; playedMs += FRAME_MS) {
      if (playedMs > msMax) throw new Error(`${String(sign)} did not appear in ${msMax} ms.`);
      await this.#shoot();
    }
  }

  /** @param {import("@playwright/test").Locator} button */
  async click(button) {
    const { x, y, width, height } = await button.boundingBox();
    const from = this.#pointer;
    // Below the label, which stays readable.
    const to = { x: x + width * 0.75, y: y + height - 4 };
    for (let frame = 1; frame <= POINTER_FRAMES; frame++) {
      const part = frame / POINTER_FRAMES;
      await this.#movePointer({
        x: from.x + (to.x - from.x) * part,
        y: from.y + (to.y - from.y) * part,
      });
      await this.#shoot();
    }
    await this.#page.mouse.down();
    await this.play(3 * FRAME_MS);
    await this.#page.mouse.up();
  }

  /** @param {{ x: number, y: number }} to */
  async #movePointer(to) {
    this.#pointer = to;
    await this.#page.mouse.move(to.x, to.y);
  }

  async #shoot() {
    for (let passedMs = 0; passedMs < FRAME_MS; passedMs += TICK_MS) {
      await this.#page.clock.runFor(TICK_MS);
      await this.#page.evaluate(finishTick, TICK_MS);
    }
    this.frames.push(await this.#page.screenshot());
  }
}

/** Runs in the page. `sessionIsIdle` resolves once the worker has completed the last command (src/session/protocol.ts). */
function watchSession() {
  globalThis.Worker = class extends Worker {
    postMessage(message, transferred) {
      super.postMessage(message, transferred);
      if (!("command" in message)) return;
      globalThis.sessionIsIdle = new Promise((resolve) => {
        const listener = ({ data }) => {
          if (data.kind !== "frame" || data.commandId < message.id) return;
          this.removeEventListener("message", listener);
          resolve();
        };
        this.addEventListener("message", listener);
      });
    }
  };
}

/** Runs in the page. Playwright's clock drives neither the worker nor CSS animations. */
async function finishTick(/** @type {number} */ ms) {
  await globalThis.sessionIsIdle;
  for (const animation of document.getAnimations()) {
    if (animation.playState === "running") animation.currentTime += ms;
  }
}

/** Runs in the page. The pointer is a dot, which grows while the button is down. */
function addPointer() {
  const dot = document.body.appendChild(document.createElement("div"));
  dot.style.cssText = `position: fixed; z-index: 1000; width: 18px; height: 18px; translate: -50% -50%;
    border: 2px solid white; border-radius: 50%; background: rgb(128 128 128 / 70%);
    box-shadow: 0 0 0 1px black; pointer-events: none`;
  for (const kind of ["pointermove", "pointerdown", "pointerup"]) {
    addEventListener(kind, ({ x, y, buttons }) =>
      Object.assign(dot.style, { left: `${x}px`, top: `${y}px`, scale: buttons ? 1.7 : 1 }),
    );
  }
}
