import type { Page } from "@playwright/test";

/**
 * Imitates a browser's translator from the start of each visit: adjacent texts are joined, and replaced by font
 * elements. The words stay, so that locators keep working; `growth` appends that share of filler.
 */
export async function translate(page: Page, growth = 0): Promise<void> {
  await page.addInitScript((share) => {
    setInterval(() => {
      const walker = document.createTreeWalker(document.body ?? document, NodeFilter.SHOW_TEXT);
      const texts: Text[] = [];
      while (walker.nextNode()) texts.push(walker.currentNode as Text);
      for (const text of texts) {
        const parent = text.parentElement;
        if (!parent?.translate || !/[a-z]{2}/i.test(text.data)) continue;
        if (parent.closest("font, select, textarea, noscript, title")) continue;
        while (text.nextSibling instanceof Text) {
          text.data += text.nextSibling.data;
          text.nextSibling.remove();
        }
        const font = document.createElement("font");
        const filler = "".padEnd(text.length * share, "en und ");
        font.appendChild(document.createElement("font")).append(text.data + filler);
        text.replaceWith(font);
      }
    }, 50);
  }, growth);
}
