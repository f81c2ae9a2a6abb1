/** An `@font-face` rule with the page's font inlined; "" if the font cannot be loaded. */
export async function fontRule(): Promise<string> {
  known ??= read();
  return known;
}

let known: Promise<string> | null = null;

async function read(): Promise<string> {
  for (const sheet of document.styleSheets) {
    for (const rule of sheet.cssRules) {
      if (!(rule instanceof CSSFontFaceRule)) continue;
      const family = rule.style.getPropertyValue("font-family");
      const [, url = ""] = /url\("?([^")]+)"?\)/.exec(rule.style.getPropertyValue("src")) ?? [];
      const response = await fetch(new URL(url, sheet.href ?? location.href)).catch(() => null);
      if (response?.ok !== true) continue;
      const bytes = new Uint8Array(await response.arrayBuffer());
      const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
      const data = `data:font/woff2;base64,${btoa(binary)}`;
      return `@font-face{font-family:${family};font-weight:100 900;src:url("${data}") format("woff2")}`;
    }
  }
  return "";
}
