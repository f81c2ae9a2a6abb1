import type { ExerciseState, LessonState } from "./lesson.ts";

/** A lesson in each phase, for tests. */
export const PREDICTING: LessonState = {
  name: "half-a-write",
  title: "Torn writes and checksums",
  number: 17,
  lessonCount: 30,
  tasks: [],
  classList: null,
  isEnd: false,
  isManual: false,
  siblings: [],
  previous: null,
  next: { name: "the-disk-that-lies", title: "When fsync lies" },
  address: "?lesson=half-a-write",
  step: 0,
  stepCount: 1,
  phase: "predict",
  wait: null,
  endsAtUs: 2_000_000,
  sentence: "n1 is writing.",
  reason: "",
  scene: { spec: { kind: "disk" }, isAnswerHidden: true, before: null, earlier: [] },
  menu: [],
  question: {
    text: "What is left?",
    answers: ["All.", "Half."],
    chosen: null,
    button: "Power off",
  },
  verdict: null,
  why: null,
  takeaway: null,
  code: null,
  exercise: null,
  experiment: null,
  continueLabel: null,
  canReplay: false,
};

export const result = (isCorrect: boolean | null): LessonState => ({
  ...PREDICTING,
  phase: "result",
  sentence: "Half of it is left.",
  verdict: { isCorrect, answer: 1, whyNot: null },
  continueLabel: "Try it: tear a write",
});

export const exercising = (exercise: Partial<ExerciseState>): LessonState => ({
  ...PREDICTING,
  phase: "exercise",
  question: null,
  exercise: { task: "Tear it.", goals: [], isDone: false, failure: null, hint: null, ...exercise },
});
