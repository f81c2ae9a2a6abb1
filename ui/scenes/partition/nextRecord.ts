import type { SentRecordView } from "@chronik/core/view";

export const KEYS = "abcdefghijklmnopqrstuvwxyz".split("");

/** The record that the user sends next. Values count up, because losses are identified by value. */
export function nextRecord(sent: readonly Pick<SentRecordView, "key" | "value">[]): {
  key: string;
  value: string;
} {
  const lastAt = KEYS.indexOf(sent.findLast(({ key }) => KEYS.includes(key))?.key ?? "z");
  const values = sent.map(({ value }) => (/^\d{1,9}$/.test(value) ? Number(value) : 0));
  return { key: KEYS[(lastAt + 1) % KEYS.length]!, value: String(Math.max(0, ...values) + 1) };
}
