/** Selects what the Transaction scene draws. It follows the transactional id of the newest producer. */
export interface TransactionSpec {
  readonly kind: "transaction";
  /** Default: the topic of the selected partition, or the first one. */
  readonly topic?: string;
  /** Labels the producers, states and markers with their producer epochs. Default: true in the Lab. */
  readonly showsEpochs?: boolean;
}
