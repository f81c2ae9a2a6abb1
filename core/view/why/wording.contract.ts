const WORDS_MAX = 34;

/** Whether an answer has one or two short sentences, without semicolons that would hide more. */
export function isBrief(answer: string): boolean {
  const sentences = answer.split(/(?<=\.) /);
  const isShort = (one: string): boolean => one.split(" ").length <= WORDS_MAX && one.endsWith(".");
  return sentences.length <= 2 && sentences.every(isShort) && !answer.includes(";");
}

export const KAFKA_WORDS: RegExp =
  /orders|topic|(?<!network )partition|broker|acks=|offset|[Pp]roduce|idempotent|ISR|controller|[Mm]etadata|watermark|[A-Z]_[A-Z]/;
