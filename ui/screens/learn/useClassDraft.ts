import { createStore, useStore } from "zustand";
import type { Choice } from "./Chapter.tsx";
import { CLASS_PLANS, plannedLessons } from "./classPlan.ts";

interface Draft {
  /** An index into `CLASS_PLANS`; null for the lecturer's own choice. */
  readonly plan: number | null;
  readonly own: readonly string[];
}

/** Outlives the index, so that the choice survives a look at a lesson or at the notes. */
const draft = createStore<Draft>(() => ({ plan: 0, own: [] }));

interface ClassDraft {
  readonly plan: Draft["plan"];
  readonly setPlan: (plan: Draft["plan"]) => void;
  readonly names: readonly string[];
  /** Null while a plan is selected. */
  readonly choice: Choice | null;
}

/** The class that a lecturer is putting together. */
export function useClassDraft(): ClassDraft {
  const { plan, own } = useStore(draft);
  const planned = plan === null ? undefined : CLASS_PLANS[plan];
  return {
    plan,
    setPlan: (next) => draft.setState({ plan: next }),
    names: planned === undefined ? own : plannedLessons(planned),
    choice:
      planned === undefined ? { names: own, set: (names) => draft.setState({ own: names }) } : null,
  };
}
