/** An invalid setting value. The message follows the setting's name: "must be true or false". */
export class WrongValue extends Error {}

export function integer(min: number, max = Number.MAX_SAFE_INTEGER) {
  return (text: string): number => {
    const exact = /^[-+]?\d{1,19}$/.test(text) ? Number(text) : Number.NaN;
    // Kafka configurations write "no limit" as the largest 64-bit integer.
    const number = Math.min(exact, Number.MAX_SAFE_INTEGER);
    if (number >= min && number <= max) return number;
    const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
    throw new WrongValue(`must be an integer ${range}, not "${text}"`);
  };
}

export function boolean(text: string): boolean {
  if (/^(true|false)$/i.test(text)) return text.toLowerCase() === "true";
  throw new WrongValue(`must be true or false, not "${text}"`);
}
