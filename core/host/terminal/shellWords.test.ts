import { expect, test } from "vitest";
import { shellWords } from "./shellWords.ts";

test.each(["--", "-jar", "--out=a.jsonl", "./node", "2@b:9193"])("leaves %s unquoted", (word) => {
  expect(shellWords([word])).toBe(word);
});

test.each(["", "my raft", "labs\\raft", "O'Neil", "a,b", "@args", "=a", "-Da.b=1", "*.ts"])(
  "puts %j in double quotes",
  (word) => expect(shellWords([word])).toBe(`"${word}"`),
);

test.each(["$HOME", "a`b", "a!b", 'a"b', "“a”", "labs\\", "\\\\server"])(
  "puts %j in single quotes",
  (word) => expect(shellWords([word])).toBe(`'${word}'`),
);

test("escapes an apostrophe in single quotes for the platform's shell", () => {
  expect(shellWords(["it's $5"], "darwin")).toBe("'it'\\''s $5'");
  expect(shellWords(["it's $5"], "win32")).toBe("'it''s $5'");
});
