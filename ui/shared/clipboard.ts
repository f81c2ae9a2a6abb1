/** Returns whether the text was copied. `navigator.clipboard` is undefined outside a secure context. */
export async function copied(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}
