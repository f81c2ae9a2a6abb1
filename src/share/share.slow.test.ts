import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { FILE_ACTIONS_MAX, FILE_BYTES_MAX } from "@chronik/core/base";
import { RELEASE, threeBrokers } from "@chronik/core/sim";
import { openPage } from "../session/sessionPage.ts";
import { playwrightScenario } from "./playwright.ts";
import { parseRunFile, readRunFile } from "./runFile.ts";
import { embedCode, share } from "./share.ts";
import type { Moment } from "./sharedRun.ts";

const run = threeBrokers(7);
const MOMENT: Moment = {
  shared: {
    run,
    viewAtUs: 5_000_000,
    origin: { release: RELEASE, traceHash: "3d00000000000ff0" },
    scenario: "three-brokers",
    caption: "",
  },
  world: openPage(run, 5_000_000).world,
  title: "Three brokers",
  skipped: [],
};

const saved = new Map<string, Blob>();
const shownAddresses: string[] = [];
let copied: string[] | null = [];

beforeEach(() => {
  saved.clear();
  copied = [];
  let blob: Blob | null = null;
  const link = { href: "", download: "", click: () => saved.set(link.download, blob!) };
  vi.stubGlobal("location", { origin: "https://example.org", pathname: "/play/" });
  shownAddresses.length = 0;
  vi.stubGlobal("history", {
    replaceState: (_: unknown, __: string, url: string) => shownAddresses.push(url),
  });
  vi.stubGlobal("document", { createElement: () => link });
  vi.spyOn(URL, "createObjectURL").mockImplementation((made) => {
    blob = made as Blob;
    return "blob:1";
  });
  vi.stubGlobal("navigator", {
    clipboard: {
      writeText: async (text: string) => {
        if (copied === null) throw new Error("not allowed");
        copied.push(text);
      },
    },
  });
});

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

describe("sharing", () => {
  test("a link that is too long becomes a file, which opens the same run", async () => {
    const actions = Array.from({ length: 2_001 }, (_, at) => ({
      atUs: 3_000_000 + at,
      kind: "kill" as const,
      node: 1,
    }));
    const shared = { ...MOMENT.shared, run: { ...MOMENT.shared.run, actions } };
    const toast = await share("link", { ...MOMENT, shared });
    expect(toast.text).toBe("This run is too long for a link, so it was saved as a file.");
    expect(toast.detail).toContain("2001 actions");
    const text = await saved.get("chronik-7.jsonl")!.text();
    expect(await parseRunFile("chronik-7.jsonl", text)).toEqual({ ok: true, value: shared });
  });

  test("without a clipboard, links go to the address bar and text is saved as a file", async () => {
    copied = null;
    const link = await share("link", MOMENT);
    expect(link.text).toBe("The link is in the address bar.");
    expect(shownAddresses).toEqual([
      expect.stringContaining("https://example.org/play/?scenario="),
    ]);
    await share("story", MOMENT);
    expect(await saved.get("chronik7.story.txt")!.text()).toContain("cluster seed=7");
  });

  test("a copied Playwright test opens the run at the same time and asserts the displayed state", async () => {
    await share("playwright", MOMENT);
    const [text = ""] = copied ?? [];
    const { summary } = MOMENT.world;
    expect(text).toContain('cluster.open("?scenario=three-brokers&seed=7&release=');
    expect(text).toContain('cluster.hash()).toBe("3d00000000000ff0")');
    expect(text).toContain(`toEqual({ name: "${summary.leader}", term: ${summary.term} })`);
  });

  test("untrusted text cannot escape its string or HTML attribute", async () => {
    const title = `"); alert(1) // \n <script> ' \u2028`;
    const code = await playwrightScenario({ ...MOMENT, title });
    expect(code.ok && code.value).toContain(JSON.stringify(`${title}, 5.000 s`));
    const html = embedCode("https://example.org/", "?seed=7#run=AA", `"><script>alert(1)</script>`);
    expect(html).toContain('title="&quot;&gt;&lt;script&gt;alert(1)&lt;/script&gt;"');
    expect(html).toContain(
      'src="https://example.org/?seed=7&amp;embed=1&amp;panels=cluster,time#run=AA"',
    );
  });
});

describe("a run file", () => {
  const head = '{"format":"chronik-run","version":1,"seed":7,"options":{},"viewAtUs":5000000}';
  test.each([
    ["", "The file is empty."],
    ["\n \n", "The file is empty."],
    ["[]", "Line 1: expected one complete JSON object per line"],
    ["7", "Line 1: expected one complete JSON object per line"],
    [head.replace('"seed":7', '"sead":7'), "Line 1: seed is missing"],
    [head.replace("{", '{"by":"me",'), "Line 1: by is not a field of the header"],
    ["{}", "Line 1: format is missing"],
    [head.replace("{", '{"release":"new",'), "Line 1: release is not a version such as 0.2.0"],
    [head.replace("{", '{"traceHash":7,'), "Line 1: traceHash is not 16 hex digits"],
    [head.replace("{", '{"release":"99.0.0","by":"me",'), "Release 99.0.0 created it"],
    ['{"format":"something"}', "Line 1: format is not chronik-run"],
    [head.replace('"version":1', '"version":2'), "Line 1: version is not 1"],
    [head.replace('"version":1', '"version":"1"'), "version is a string; write the number without"],
    [head.replace('"seed":7', '"seed":"7"'), "seed is a string; write the number without quotes"],
    ["[", "Line 1: expected one complete JSON object per line"],
    [`[${head},{"atUs":1`, "Line 1: expected one complete JSON object per line"],
    [`[${head}]`, "Line 1: expected one complete JSON object per line"],
    [
      head.replace('"options":{}', '"options":{"nodeCount":99}'),
      "Line 1: options.nodeCount is not",
    ],
    [head.replace("5000000", "-1"), "Line 1: viewAtUs is not"],
    [
      `${head}\n{"atUs":1,"kind":"kill","node":1}\n{"atUs":2,`,
      "Line 3: expected one complete JSON object per line",
    ],
    [`${head}\n{"atUs":1,"kind":"kill","node":12}`, "Line 2: node is not a whole number"],
    [`${head}\n\n{"atUs":1,"kind":"kill","node":12}`, "Line 3: node is not a whole number"],
    [`${head}\n{"atUs":5,000,"kind":"powerOn"}`, "Line 2: the JSON is invalid ("],
    [
      `${head}\n{"atUs":2\n{"atUs":3,"kind":"powerOn"}`,
      "Line 2: expected one complete JSON object per line",
    ],
    [`${head}\n{"atUs":2,"kind":"powerOn"}\n{"atUs":1,"kind":"powerOn"}`, "Line 3: atUs is before"],
    [
      `${head}\n{"atUs":1,"kind":"send","socket":1,"frame":"QR=="}`,
      "Line 2: frame is not a frame in Base64",
    ],
    [`${head}\n7`, "Line 2: expected one complete JSON object per line"],
    [
      `${head}\n${'{"atUs":1,"kind":"powerOn"}\n'.repeat(FILE_ACTIONS_MAX + 1)}`,
      "more than 100000 actions",
    ],
  ])("%#: is rejected with a line number", async (text, sentence) => {
    const parsed = await parseRunFile("a run.jsonl", text);
    if (parsed.ok) throw new Error("Expected the input to be rejected.");
    expect(parsed.problem.title).toBe('The file "a run.jsonl" cannot be opened.');
    expect(parsed.problem.detail).toContain(sentence);
  });

  test.each(["[", '{"a":', "[{},", '[{"a":[{},'])(
    "consisting of repeated %s is rejected without parsing all of it",
    async (text) => {
      const parse = vi.spyOn(JSON, "parse");
      const parsed = await parseRunFile("run.jsonl", text.repeat(10_000));
      expect(parsed.ok).toBe(false);
      const lengths = parse.mock.calls.map(([json]) => json.length);
      parse.mockRestore();
      expect(Math.max(0, ...lengths)).toBeLessThan(100);
    },
  );

  test("is rejected if it is too large", async () => {
    const parsed = await readRunFile("run.jsonl", new Uint8Array(FILE_BYTES_MAX + 1).fill(0x20));
    expect(parsed.ok ? "" : parsed.problem.detail).toContain("It is larger than 64 MiB.");
  });

  describe("saved by another program", () => {
    const kill = '{"atUs":1,"kind":"kill","node":2}';
    const produce =
      '{"atUs":2,"kind":"produce","node":null,"topic":"orders","partition":1,"key":"Größe","value":"}\\n{","acks":-1}';
    const lines = [head, kill, produce];
    const reordered = lines.map((line) => {
      const fields = Object.entries(JSON.parse(line) as object).reverse();
      return JSON.stringify(Object.fromEntries(fields));
    });
    const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

    test.each([
      ["a byte order mark and CRLF line endings", `\u{FEFF}${lines.join("\r\n")}\r\n`],
      ["CR line endings", lines.join("\r")],
      ["blank lines", `\n${lines.join("\n \t\n\n")}\n\n\n`],
      ["white space around lines", lines.map((line) => `  ${line} \t`).join("\n")],
      ["reordered fields", reordered.join("\n")],
      ["a number in exponent notation", lines.join("\n").replace("5000000", "5e6")],
    ])("opens the same run with %s", async (_, text) => {
      const expected = await readRunFile("run.jsonl", encode(lines.join("\n")));
      expect(expected.ok && expected.value.run.actions.length).toBe(2);
      expect(await readRunFile("run.jsonl", encode(text))).toEqual(expected);
    });

    test("is rejected if it is pretty-printed", async () => {
      const text = lines.map((line) => JSON.stringify(JSON.parse(line), null, 2)).join("\n");
      const parsed = await readRunFile("run.jsonl", encode(text));
      expect(parsed.ok || parsed.problem.detail).toContain(
        "Line 1: expected one complete JSON object per line.",
      );
    });

    test.each([
      ["Windows-1252", Uint8Array.from(lines.join("\r\n"), (char) => char.charCodeAt(0))],
      ["UTF-16 without a byte order mark", encode(head.replace(/./g, "$&\0"))],
    ])("is rejected in %s, with the advice to save it as UTF-8", async (_, bytes) => {
      const parsed = await readRunFile("run.jsonl", bytes);
      expect(parsed.ok || parsed.problem).toMatchObject({
        title: 'The file "run.jsonl" cannot be opened.',
        detail: expect.stringContaining("It is not UTF-8 text. Save it as UTF-8"),
      });
    });
  });
});

test.each([
  ["actions", FILE_ACTIONS_MAX + 5, { kind: "powerOn" }, FILE_ACTIONS_MAX],
  ["bytes", 70, { kind: "send", socket: 1, frame: "A".repeat(2 ** 20) }, 63],
] as const)("a run with too many %s is saved as far as it opens", async (_, length, body, kept) => {
  const actions = Array.from({ length }, (_, at) => ({ ...body, atUs: 1_000 * (at + 1) }));
  const shared = { ...MOMENT.shared, run: { ...run, actions }, viewAtUs: 1_000 * length };
  const { detail } = await share("run", { ...MOMENT, shared });
  expect(detail).toContain(`only the actions up to ${(kept / 1_000).toFixed(3)} s`);
  const file = await saved.get("chronik-7.jsonl")!.arrayBuffer();
  const parsed = await readRunFile("run.jsonl", new Uint8Array(file));
  expect(parsed.ok ? parsed.value.run.actions.length : parsed.problem.detail).toBe(kept);
});
