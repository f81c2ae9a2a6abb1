import type { Browser } from "@playwright/test";
import { median } from "d3-array";
import { openWindow } from "./pageBrowser.ts";
import type { PageServer } from "./pageServer.ts";
import type { Figure } from "./pageTable.ts";

const VISITS = 5;
const ROUND_TRIP_MS = 40;
const FIRST_PAINT_MS_MAX = 500;
const FIRST_PICTURE_MS_MAX = 1_500;

interface Network {
  readonly megabits: number;
  readonly runningMsMax: number;
}

const NETWORKS: readonly Network[] = [
  { megabits: 10, runningMsMax: 1_500 },
  { megabits: 1.6, runningMsMax: 4_500 },
];

interface Mode {
  readonly name: string;
  readonly path: string;
  /** Matches once the cluster is running on screen. */
  readonly selector: string;
  /** Matches once the nodes are drawn, if that happens earlier. */
  readonly picture?: string;
}

const MODES: readonly Mode[] = [
  { name: "Lab", path: "/?seed=1042", selector: '[aria-label*=", leader of term "]' },
  // The introductory lesson starts before the first election.
  { name: "Introduction", path: "/", selector: '[aria-label^="n1, "]', picture: ".mark-node" },
];

interface Visit {
  readonly paintMs: number;
  readonly pictureMs: number;
  readonly runningMs: number;
  readonly bytes: number;
}

/** Median load times with an empty cache, on networks that the browser throttles. */
export async function measureLoad(
  browser: Browser,
  server: PageServer,
): Promise<readonly Figure[]> {
  // Warms up the browser.
  await visit(browser, server, MODES[0]!, NETWORKS[0]!);
  const figures: Figure[] = [];
  for (const mode of MODES) {
    let bytes = 0;
    for (const network of NETWORKS) {
      const visits: Visit[] = [];
      while (visits.length < VISITS) visits.push(await visit(browser, server, mode, network));
      const where = `${mode.name} at ${network.megabits} Mbit/s`;
      const paintMs = median(visits, (each) => each.paintMs)!;
      const runningMs = median(visits, (each) => each.runningMs)!;
      bytes = median(visits, (each) => each.bytes)!;
      figures.push(
        { what: `${where}: first paint`, value: paintMs, unit: "ms", max: FIRST_PAINT_MS_MAX },
        {
          what: `${where}: cluster running`,
          value: runningMs,
          unit: "ms",
          max: network.runningMsMax,
        },
      );
      if (mode.picture === undefined) continue;
      const value = median(visits, (each) => each.pictureMs)!;
      figures.push({
        what: `${where}: first picture`,
        value,
        unit: "ms",
        max: FIRST_PICTURE_MS_MAX,
      });
    }
    figures.push({ what: `${mode.name}: downloaded`, value: bytes / 1_000, unit: "kB" });
  }
  return figures;
}

async function visit(
  browser: Browser,
  server: PageServer,
  { path, selector, picture = selector }: Mode,
  { megabits }: Network,
): Promise<Visit> {
  const page = await openWindow(browser, { serviceWorkers: "block" });
  const bytesPerSecond = (megabits * 1_000_000) / 8;
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Network.enable");
  await devtools.send("Network.emulateNetworkConditions", {
    offline: false,
    latency: ROUND_TRIP_MS,
    downloadThroughput: bytesPerSecond,
    uploadThroughput: bytesPerSecond,
  });
  server.takeSent();
  await page.goto(`${server.origin}${path}`, { waitUntil: "commit" });
  const [pictureMs, runningMs] = await Promise.all([
    page.evaluate(shownAtMs, picture),
    page.evaluate(shownAtMs, selector),
  ]);
  const paintMs = await page.evaluate(
    () => performance.getEntriesByName("first-contentful-paint")[0]?.startTime ?? Number.NaN,
  );
  await page.context().close();
  const sent = server.takeSent();
  return { paintMs, pictureMs, runningMs, bytes: sent.reduce((sum, file) => sum + file.bytes, 0) };
}

/**
 * Runs in the page, because Playwright polls too rarely. Resolves once a frame with a matching element has
 * been painted.
 */
function shownAtMs(selector: string): Promise<number> {
  return new Promise((resolve) => {
    requestAnimationFrame(function check() {
      if (document.querySelector(selector) === null) requestAnimationFrame(check);
      else setTimeout(() => resolve(performance.now()));
    });
  });
}
