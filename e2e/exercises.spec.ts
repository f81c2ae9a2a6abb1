import type { Page } from "@playwright/test";
import { expect, test } from "./cluster.ts";
import { navigate, PLAYED, tabAndEnter } from "./course.ts";
import { runInPalette, walkMenuTo } from "./input.ts";
import { SCREENS } from "./lessonAudit.ts";
import { translate } from "./translator.ts";

test.use({
  reducedMotion: "reduce",
  viewport: SCREENS.phone,
  framesPerSecond: null,
  actionTimeout: 20_000,
});

/** The lessons of a test share one page, because loading it costs as much as an exercise. */
const LESSONS_PER_TEST = 7;
/** The simulated time that a solution may need after its last action. */
const PATIENCE_S = 8;

for (let first = 0; first < PLAYED.length; first += LESSONS_PER_TEST) {
  const names = PLAYED.slice(first, first + LESSONS_PER_TEST);
  test(`the exercises from ${names[0]} to ${names.at(-1)} can be solved by keyboard on a ${first === 0 ? "translated " : ""}phone`, async ({
    cluster: { page },
  }) => {
    test.slow();
    await holdTime(page);
    if (first === 0) await translate(page);
    const solutions = await readSolutions(page, names);
    for (const [at, name] of names.entries()) {
      await test.step(name, () => solve(page, name, solutions[at]!));
    }
    await navigate(page, `/?lessons=${names.join()}`);
    const done = page.getByRole("listitem").getByText("Done", { exact: true });
    await expect(done).toHaveCount(names.length);
  });
}

/** The teaching notes print each lesson's own solution. */
async function readSolutions(page: Page, names: readonly string[]): Promise<string[]> {
  await navigate(page, `/?lessons=${names.join()}&view=notes`);
  const scripts = page.locator("p", { hasText: "One solution" }).locator("code");
  // The page simulates each lesson first, so only the test's timeout limits this wait.
  await expect(scripts).toHaveCount(names.length, { timeout: 0 });
  return scripts.allInnerTexts();
}

async function solve(page: Page, name: string, solution: string): Promise<void> {
  await navigate(page, `/?lesson=${name}&step=exercise`);
  await page.locator(`[data-lesson="${name}"][data-step=exercise]`).waitFor();
  for (const directive of solution.split("; ")) {
    await test.step(directive, () => perform(page, directive));
  }
  await letTimeRun(page, PATIENCE_S);
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Solved");
}

/** The name of an object in the scene, and the items to choose from its menu. Both are regular expressions. */
type Move = readonly [object: string, ...items: string[]];

const STAGES = ["sendNow", "persist", "sendAfter", "apply", "advance"];
const PRODUCER = "(Producer|Client)";

/** Translates a directive of a script into what a visitor does. */
async function moveFor(page: Page, directive: string): Promise<Move> {
  const [verb, client, detail = "", state] = directive.split(" ");
  const option = (key: string) => new RegExp(` ${key}=(\\w+)`).exec(directive)?.[1];
  const node = /\bn\d+\b/.exec(directive)?.[0];
  const onNode = (...items: string[]): Move => [`${node}, `, ...items];
  const onDisk = async (item: string): Promise<Move> =>
    (await page.getByRole("button", { name: `${node}’s disk` }).isVisible())
      ? [`${node}’s disk`, item]
      : onNode("More…", `Disk on ${node}`, item);
  switch (verb) {
    case "kill":
      return onNode(`Power off ${node}`);
    case "killProcess":
      return onNode(`Kill ${node}’s process`);
    case "restart":
      return onNode(`(Power on|Restart) ${node}`);
    case "repair":
      return onNode(`Repair ${node}`);
    case "cut":
      return onNode(`Isolate ${node}`);
    case "heal":
      return onNode(`Reconnect ${node}`);
    case "setLink":
      return onNode(`Heal links between ${node} and ${detail}`);
    case "setPreVote":
      return [String.raw`n\d+, `, `Turn pre-vote ${client}`];
    case "setCheckQuorum":
      return [String.raw`n\d+, `, `Turn CheckQuorum ${client}`];
    case "timeOut":
      return onNode(`Time out ${node}`);
    case "skewClock":
      return onNode(`Quadruple ${node}’s timeouts`);
    case "snapshot":
      return onNode(`Take a snapshot on ${node}`);
    case "readRecord":
      return onNode(
        `Read .*on ${node} .*${detail === "local" ? "locally" : detail === "lease" ? "lease" : "ReadIndex"}`,
      );
    case "setVoters": {
      // A gap in the list is the node to remove. Without one, the last node is new.
      const voters = directive.split(" ").slice(2);
      const gap = voters.findIndex((name, at) => name !== `n${at + 1}`);
      const name = gap < 0 ? voters.at(-1) : `n${gap + 1}`;
      return [`${name}, `, gap < 0 ? `Add ${name} to the voters` : `Remove ${name}`];
    }
    case "heartbeat":
      return onNode(`.*[Hh]eartbeat.*`);
    case "deliverInbox":
      return onNode(`Deliver .*`);
    case "dropInbox":
      return onNode(`Drop .*`);
    case "holdStage":
      return [
        `Step ${STAGES.indexOf(detail) + 1} on ${node}, `,
        state === "on" ? `Hold ${node} before .*` : `Release ${node}`,
      ];
    case "tear":
      return onDisk(`Tear the next write on ${node}`);
    case "diskFault":
      if (detail === "lyingSync") return onDisk(`Lying fsync on ${node}`);
      return onNode(state === "on" ? `Slow down ${node}’s disk` : `Restore ${node}’s disk speed`);
    case "startTransactionalProducer":
      return [PRODUCER, `Start a producer as ${detail}`];
    case "beginTransaction":
      return [`Producer ${client}`, "Begin a transaction.*"];
    case "produceInTransaction":
      return [`Producer ${client}`, `Send ${option("key")} to ${detail}-${state}.*`];
    case "commitTransaction":
      return [`Producer ${client}`, "Commit the transaction.*"];
    case "startConsumer": {
      const protocol = option("groupProtocol") === "consumer" ? "KIP-848" : "classic";
      return ["Consumer", `Add a ${protocol} consumer to ${option("group")}`];
    }
    case "stopClient":
      return [`Consumer ${client}`, `${detail === "crash" ? "Crash" : "Stop"} ${client}`];
    case "restartClient": {
      const value = directive.split("=").at(-1);
      return [`Consumer ${client}`, String.raw`Restart the group.*\b${value}\b.*`];
    }
    case "admin":
      return [PRODUCER, "Add a partition to .*"];
    case "produce": {
      const key = option("key");
      if (node !== undefined) return onNode(`Send ${key} to ${node}`);
      const how =
        option("idempotent") === "true" ? "idempotence" : `acks=${option("acks") ?? "all"}`;
      return [PRODUCER, `Send (${key} with ${how}|a record with key ${key}|record ${key})`];
    }
    default:
      throw new Error(`No menu item is known for "${directive}". Add it to moveFor.`);
  }
}

async function perform(page: Page, directive: string): Promise<void> {
  const [, amount, unit] = /^run (\d+)(m?s)$/.exec(directive) ?? [];
  if (amount !== undefined) return letTimeRun(page, Number(amount) / (unit === "ms" ? 1_000 : 1));

  const [object, ...items] = await moveFor(page, directive);
  const scene = page.locator("[data-scene]");
  await tabAndEnter(scene.getByRole("button", { name: new RegExp(`^${object}`) }).first());
  const menu = page.getByRole("menu");
  for (const item of items) {
    await walkMenuTo(page, menu, new RegExp(`^${item}$`));
    await expect(menu.locator(":focus")).toBeInViewport();
    await expect(menu.locator(":focus")).toBeEnabled();
    await page.keyboard.press("Enter");
  }
  // A menu of checkboxes stays open. Escape closes the submenu first, then the menu.
  for (let level = 0; level < 2 && (await menu.isVisible()); level++) {
    await page.keyboard.press("Escape");
  }
  await expect(menu).toBeHidden();
  await expect(page.getByRole("main").locator(":focus"), "the focus is kept").toHaveCount(1);
}

/** Freezes the frames' timestamps, so that time moves only in `letTimeRun`, whatever the machine's speed. */
async function holdTime(page: Page): Promise<void> {
  await page.addInitScript(() => {
    globalThis.cancelAnimationFrame = (id) => clearTimeout(id);
    globalThis.requestAnimationFrame = (draw) => Number(setTimeout(() => draw(1), 30));
  });
}

/** Time stops early if the attempt ends, which removes the clock. */
async function letTimeRun(page: Page, seconds: number): Promise<void> {
  const clock = page.locator("[role=timer]");
  const [before] = await clock.allTextContents();
  if (before === undefined) return;
  await runInPalette(page, `Run for ${seconds.toFixed(3)} s`);
  // A playing clock shows only tenths, so the text also changes when it merely pauses.
  const isBehind = (text: string): boolean =>
    parseFloat(text) < parseFloat(before) + seconds - 0.002;
  await expect.poll(async () => (await clock.allTextContents()).filter(isBehind)).toEqual([]);
}
