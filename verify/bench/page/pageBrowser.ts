/** Opens the built page in a headless Chromium, and measures its smoothness and memory. */
import type { Browser, BrowserContextOptions, CDPSession, Page } from "@playwright/test";
import { chromium, expect } from "@playwright/test";
import { quantile } from "d3-array";
import { ensureChromium } from "../../../scripts/install.mjs";

const VIEWPORT = { width: 1440, height: 900 };
/** A long run is simulated before it is shown. */
const OPEN_TIMEOUT_MS = 1_200_000;
/** Approximates a school computer. */
export const SLOWDOWN = 4;

export function launchBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: ensureChromium(),
    args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking"],
  });
}

/** Opens a page in a fresh context, with an empty cache. */
export async function openWindow(browser: Browser, options: BrowserContextOptions = {}) {
  const context = await browser.newContext({ viewport: VIEWPORT, ...options });
  // tsx inserts calls to this helper to preserve function names, even in code that runs in the page.
  await context.addInitScript({ content: "globalThis.__name = (named) => named;" });
  const page = await context.newPage();
  page.on("pageerror", (error) => {
    throw error;
  });
  return page;
}

/** Opens a window that plays at exactly the chosen speed, so that two builds draw the same part of a run. */
export async function openSteadyWindow(browser: Browser): Promise<Page> {
  const page = await openWindow(browser, { serviceWorkers: "block" });
  await page.addInitScript(() => localStorage.setItem("autoSlow", "off"));
  return page;
}

/** Opens a run and waits until it is paused at `viewAtUs` and shows a leader. */
export async function openRun(page: Page, address: string, viewAtUs: number): Promise<void> {
  await page.goto(address);
  const timeBar = page.getByRole("slider", { name: "Time" });
  const shown = String(Math.round(viewAtUs / 1_000));
  await expect(timeBar).toHaveAttribute("aria-valuenow", shown, { timeout: OPEN_TIMEOUT_MS });
  await leader(page).first().waitFor();
}

export function leader(page: Page) {
  return page
    .getByRole("region", { name: "Cluster", exact: true })
    .getByRole("button", { name: /^n\d+, leader of term \d+/ });
}

export async function play(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Play", exact: true }).click();
}

export async function slowDown(page: Page, rate = SLOWDOWN): Promise<void> {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Emulation.setCPUThrottlingRate", { rate });
}

export interface Smoothness {
  readonly fps: number;
  readonly frameP95Ms: number;
  /** The fraction of time in which the main thread was busy. */
  readonly busyShare: number;
  /** Main-thread CPU time per frame, which is independent of other load on the machine. */
  readonly frameCpuMs: number;
  readonly longestTaskMs: number;
}

/** Measures the page for `spanMs` without interacting with it. */
export async function watch(page: Page, spanMs: number): Promise<Smoothness> {
  const wall = await clockTasks(page, "timeTicks");
  const cpu = await clockTasks(page, "threadTicks");
  await resetLongTasks(page);
  const frames = await page.evaluate(recordFrames, spanMs);
  const busySeconds = await wall.stop();
  const cpuSeconds = await cpu.stop();
  const wallMs = frames.reduce((sum, span) => sum + span, 0);
  return {
    fps: (1_000 * frames.length) / wallMs,
    frameP95Ms: quantile(frames, 0.95) ?? Number.NaN,
    busyShare: (1_000 * busySeconds) / wallMs,
    frameCpuMs: (1_000 * cpuSeconds) / frames.length,
    longestTaskMs: await longestTaskMs(page),
  };
}

/** Starts summing the duration of main-thread tasks, in seconds of wall-clock or CPU time. */
async function clockTasks(page: Page, timeDomain: "timeTicks" | "threadTicks") {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain });
  const startSeconds = await taskSeconds(devtools);
  return {
    async stop(): Promise<number> {
      const seconds = (await taskSeconds(devtools)) - startSeconds;
      await devtools.detach();
      return seconds;
    },
  };
}

/** Runs in the page. Returns the intervals between animation frames. */
function recordFrames(spanMs: number): Promise<number[]> {
  return new Promise((resolve) => {
    const spans: number[] = [];
    let startMs = -1;
    let beforeMs = 0;
    requestAnimationFrame(function frame(nowMs) {
      if (startMs < 0) startMs = nowMs;
      else spans.push(nowMs - beforeMs);
      beforeMs = nowMs;
      if (nowMs - startMs < spanMs) requestAnimationFrame(frame);
      else resolve(spans);
    });
  });
}

async function taskSeconds(devtools: CDPSession): Promise<number> {
  const { metrics } = await devtools.send("Performance.getMetrics");
  return metrics.find(({ name }) => name === "TaskDuration")?.value ?? Number.NaN;
}

/** Starts recording long tasks, which browsers define as those over 50 ms. */
export async function resetLongTasks(page: Page): Promise<void> {
  await page.evaluate(() => {
    const marked = window as Window & { longTasksMs?: number[] };
    const isNew = marked.longTasksMs === undefined;
    marked.longTasksMs = [];
    if (!isNew) return;
    new PerformanceObserver((list) => {
      for (const { duration } of list.getEntries()) marked.longTasksMs?.push(duration);
    }).observe({ type: "longtask" });
  });
}

/** Returns 0 if there was no long task. */
export function longestTaskMs(page: Page): Promise<number> {
  return page.evaluate(() => {
    const marked = window as Window & { longTasksMs?: number[] };
    return Math.max(0, ...(marked.longTasksMs ?? []));
  });
}

/** The size of the objects and buffers of the page and its workers, after garbage collection. */
export async function heapBytes(page: Page): Promise<number> {
  const devtools = await page.context().newCDPSession(page);
  let bytes = await collectedBytes((method) => devtools.send(method as "Runtime.getHeapUsage"));
  const workers: string[] = [];
  devtools.on("Target.attachedToTarget", ({ sessionId }) => workers.push(sessionId));
  await devtools.send("Target.setAutoAttach", {
    autoAttach: true,
    waitForDebuggerOnStart: false,
    flatten: false,
  });
  for (const sessionId of workers) bytes += await collectedBytes(toWorker(devtools, sessionId));
  await devtools.detach();
  return bytes;
}

interface HeapUsage {
  readonly usedSize: number;
  readonly backingStorageSize: number;
}

async function collectedBytes(send: (method: string) => Promise<unknown>): Promise<number> {
  await send("HeapProfiler.collectGarbage");
  const { usedSize, backingStorageSize } = (await send("Runtime.getHeapUsage")) as HeapUsage;
  return usedSize + backingStorageSize;
}

/** DevTools commands for a worker are tunneled through the page's session. */
function toWorker(devtools: CDPSession, sessionId: string) {
  let lastId = 0;
  return (method: string): Promise<unknown> => {
    const id = ++lastId;
    const answer = new Promise<unknown>((resolve) => {
      devtools.on("Target.receivedMessageFromTarget", function listen(event) {
        const message = JSON.parse(event.message) as { id?: number; result?: unknown };
        if (event.sessionId !== sessionId || message.id !== id) return;
        devtools.off("Target.receivedMessageFromTarget", listen);
        resolve(message.result);
      });
    });
    void devtools.send("Target.sendMessageToTarget", {
      sessionId,
      message: JSON.stringify({ id, method }),
    });
    return answer;
  };
}
