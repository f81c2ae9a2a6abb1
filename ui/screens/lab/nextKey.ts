/** Increments a key's trailing number and keeps leading zeros: "k1" to "k2", "order-007" to "order-008". */
export function nextKey(key: string): string {
  return key.replace(/\d{1,9}$/, (digits) =>
    String(Number(digits) + 1).padStart(digits.length, "0"),
  );
}
