/** Maps the producer's acks choices to their values in the Kafka protocol. */
export const ACKS = { "0": 0, "1": 1, all: -1 } as const;

export type AcksChoice = keyof typeof ACKS;

export const ACKS_CHOICES: readonly AcksChoice[] = ["0", "1", "all"];
