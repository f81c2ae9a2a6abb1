import { expect, test } from "vitest";
import { embedCode } from "./embedCode.ts";

test("escapes the URL and the title", () => {
  expect(embedCode("https://example.org/?lesson=a&embed=1", 'The "safe" entry')).toBe(
    '<iframe src="https://example.org/?lesson=a&amp;embed=1" title="The &quot;safe&quot; entry" width="800" height="560" loading="lazy"></iframe>',
  );
});
