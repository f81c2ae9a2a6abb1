/** "A" for the first answer. */
export const letterOf = (answer: number): string => String.fromCharCode("A".charCodeAt(0) + answer);

/** The answer that an arrow key moves to, wrapping around. */
export function nextAnswer(chosen: number | null, count: number, step: 1 | -1): number {
  if (chosen === null) return step === 1 ? 0 : count - 1;
  return (chosen + step + count) % count;
}
