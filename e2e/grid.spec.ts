import { expect, test } from "./cluster.ts";

const SIZES = [
  [1920, 1080],
  [1440, 900],
  [1280, 720],
  [1024, 768],
  [768, 1024],
  [390, 844],
] as const;
const PANELS = ["Partitions", "Clients", "Faults", "Admin"] as const;
const LONG_NAME = "payments-of-all-customers-".repeat(4).slice(0, 91);

test("at every width, all controls are clickable and text fields are readable", async ({
  cluster,
  page,
}) => {
  await cluster.open();
  await cluster.createTopic({
    topic: LONG_NAME,
    partitions: 6,
    replicationFactor: 3,
    minInsyncReplicas: 2,
  });
  // Kafka's longest topic name, with no line break opportunities.
  await cluster.createTopic({
    topic: "x".repeat(249),
    partitions: 1,
    replicationFactor: 1,
    minInsyncReplicas: 1,
  });
  await cluster.pauseTime();
  const faults: string[] = [];
  for (const [width, height] of SIZES) {
    await page.setViewportSize({ width, height });
    for (const panel of [...PANELS, "Scene"] as const) {
      if (panel === "Scene") {
        await cluster.runCommand("Show the Partition scene");
        await page.getByRole("textbox", { name: "Key" }).fill("order-007");
      } else await cluster.showPanel(panel);
      const folded = page
        .getByRole("tabpanel")
        .getByRole("button", { name: /^(Change:|[A-Z][a-z ]+$)/, expanded: false });
      await folded.evaluateAll((all: HTMLElement[]) => all.forEach((one) => one.click()));
      const found = await page.locator("button, select, input").evaluateAll(outOfReach);
      faults.push(...found.map((fault) => `${width} px, ${panel}: ${fault}`));
      const isWide = await cluster
        .region(panel)
        .evaluate(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth);
      if (isWide) faults.push(`${width} px, ${panel} overflows horizontally`);
    }
  }
  expect(faults).toEqual([]);
});

/**
 * Runs in the page. Reports controls that cannot be clicked at any scroll position, and text fields narrower
 * than nine characters.
 */
function outOfReach(controls: readonly Element[]): string[] {
  const TEXT_WIDTH = 56;
  return controls.flatMap((control) => {
    // Buttons inside a sentence can be truncated along with it, and hidden ones are for screen readers.
    const isWord = control.closest("h1, p, .hidden-text") !== null;
    if (isWord || !control.checkVisibility({ visibilityProperty: true })) return [];
    // A radio button is visually hidden, so its label is the click target.
    const target = control.matches("[type=radio]") ? control.closest("label")! : control;
    const name =
      control.getAttribute("aria-label") ?? target.closest("label, button")?.textContent ?? "";
    for (let panel = target.parentElement; panel !== null; panel = panel.parentElement) {
      if (!/auto|scroll/.test(getComputedStyle(panel).overflow)) continue;
      const { left, top, width, height } = target.getBoundingClientRect();
      const frame = panel.getBoundingClientRect();
      panel.scrollTop += top + height / 2 - frame.top - frame.height / 2;
      panel.scrollLeft += left + width / 2 - frame.left - frame.width / 2;
    }
    const { left, top, width, height } = target.getBoundingClientRect();
    const hit = document.elementFromPoint(left + width / 2, top + height / 2);
    if (hit === null) return [`${name} is outside the window`];
    if (!target.contains(hit)) return [`${name} is under ${hit.className || hit.tagName}`];
    const isText = control instanceof HTMLInputElement && control.type === "text";
    const isCut = isText && control.clientWidth < Math.min(control.scrollWidth, TEXT_WIDTH);
    return isCut ? [`${name} is ${control.clientWidth} px wide`] : [];
  });
}
