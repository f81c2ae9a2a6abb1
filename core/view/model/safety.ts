/** The invariants that the simulator checks, and the violation that stopped the run, if any. */
export interface SafetyView {
  readonly rules: readonly SafetyRuleView[];
  readonly violation: {
    readonly rule: string;
    readonly atUs: number;
    readonly text: string;
  } | null;
}

/** An invariant's title and a one-sentence explanation. */
export interface SafetyRuleView {
  readonly name: string;
  readonly meaning: string;
  /** The partitions for which an unclean election has waived the invariant; absent if there are none. */
  readonly waivedFor?: readonly string[];
  /** Absent unless the waiver has a cause other than an unclean election. */
  readonly waivedBy?: string;
}
