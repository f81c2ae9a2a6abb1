import type { ConsumerTuning, Explanation } from "@chronik/core/view";
import type { SceneProps } from "../../scenes/scene.ts";
import type { CodeLines } from "./codeLines.ts";

/**
 * What a lesson or the first visit shows right now, with all facts filled in. `src/lessons` derives it from
 * the lesson and the run. Unchanged parts keep their identity.
 */
export interface LessonState {
  /** The name used in the URL. */
  readonly name: string;
  /** "" for the first visit, which has no title. */
  readonly title: string;
  /** The position in the course or in the class link's list, starting at 1; 0 if the lesson is in neither. */
  readonly number: number;
  readonly lessonCount: number;
  /** The lessons of the class list if that includes this one, and otherwise those of its chapter. */
  readonly siblings: readonly Pick<LessonTitle, "name" | "title">[];
  readonly previous: Pick<LessonTitle, "name" | "title"> | null;
  readonly next: Pick<LessonTitle, "name" | "title"> | null;
  /** The lessons of the class link or lecture; null for the whole course. */
  readonly classList: readonly string[] | null;
  /** The Workshop's exercises and bugs about this lesson's code, exercises first. */
  readonly tasks: readonly LessonTask[];
  /** The URL of this step on the full page, as a query string. */
  readonly address: string;
  /** Zero-based; equal to `stepCount` during the exercise, and one more during the experiment. */
  readonly step: number;
  /** The number of predictions. The exercise is not counted. */
  readonly stepCount: number;
  /**
   * - "opening": the run is still being simulated, so there is no question or scene yet.
   * - "predict": the question is open.
   * - "watch": the outcome is playing.
   * - "result": the outcome has happened.
   * - "exercise": the user is in control.
   * - "experiment": sliders and a plot replace the run.
   * - "offScript": the user changed the run outside the exercise, so the lesson's text no longer applies.
   */
  readonly phase:
    | "opening"
    | "predict"
    | "watch"
    | "result"
    | "exercise"
    | "experiment"
    | "offScript";
  /** Whether the stage has gone on from the last result to the takeaway. */
  readonly isEnd: boolean;
  /** Whether the step or exercise opened in Manual mode, where messages move in rounds and time has no meaning. */
  readonly isManual: boolean;
  /**
   * Why the main button ignores presses; null if it does not.
   *
   * - "simulating": the worker is preparing another step, and this one stays on screen until then.
   * - "settling": the step has only just appeared, and a repeated press would reveal its answer or its hint.
   */
  readonly wait: "simulating" | "settling" | null;
  /** The time of the step's result; null while opening and during the exercise. */
  readonly endsAtUs: number | null;
  /**
   * The situation, the narration or the result. During the exercise, `sentence` is the task and `reason` is
   * empty until it is solved; then they are its result.
   */
  readonly sentence: string;
  readonly reason: string;
  /** The situation, which stays on screen if the step has moved on before the user acted. */
  readonly kept?: Pick<LessonState, "sentence" | "reason">;
  readonly scene: SceneProps;
  readonly menu: readonly MenuExtra[];
  readonly restarts?: GroupRestarts | undefined;
  /** Set in the predict, watch and result phases. */
  readonly question: QuestionState | null;
  /** Set in the result phase. */
  readonly verdict: VerdictState | null;
  /** The question that "Why?" asks. Set in the result phase, if the run has causes to trace. */
  readonly why: Pick<Explanation, "question" | "title"> | null;
  /** Set in the last step's result, and once the exercise is solved. */
  readonly takeaway: Takeaway | null;
  /** Set from the last step's result onward, if the lesson has code. */
  readonly code: CodeState | null;
  /** Set in the exercise phase. */
  readonly exercise: ExerciseState | null;
  /** Set in every phase, if the lesson ends with an experiment. */
  readonly experiment: LessonExperiment | null;
  /** The label of the button that sends "continue", such as "Next question". Set in the result phase. */
  readonly continueLabel: string | null;
  /** Whether the "replay" intent does anything. */
  readonly canReplay: boolean;
}

/** The start of a command's ID. "timeouts" quadruples a node's, and "voter" adds or removes it. */
export type MenuExtra =
  | "snapshot"
  | "readRecord"
  | "voter"
  | "timeouts"
  | "preVote"
  | "checkQuorum"
  | "fault:slow"
  | "sendNumbered"
  | "resend";

/** Items of a consumer's menu, by their labels. Each restarts the whole group with its settings. */
export type GroupRestarts = Readonly<Record<string, ConsumerTuning>>;

export interface LessonTask {
  readonly id: string;
  readonly kind: "exercise" | "bug";
  readonly title: string;
}

export interface QuestionState {
  readonly text: string;
  readonly answers: readonly string[];
  /** The index of the chosen answer, or null. */
  readonly chosen: number | null;
  /** The label of the button that sends "act"; null if the user only has to wait. */
  readonly button: string | null;
  /** A user's texts have no markup. */
  readonly isPlain?: boolean;
}

export interface VerdictState {
  /** Null if the user made no prediction. */
  readonly isCorrect: boolean | null;
  /** The index of the correct answer in `question.answers`. The prediction is `question.chosen`. */
  readonly answer: number;
  /** Why the prediction was wrong; null unless it was. */
  readonly whyNot: string | null;
}

export interface Takeaway {
  readonly text: string;
  /** A qualification, such as how Apache Kafka differs. */
  readonly note?: string;
  /** For example, "Raft paper, §5.4.2". */
  readonly source: string;
  readonly href: string;
}

/** The core code that decided the outcome, with its variables' values at that time. */
export interface CodeState {
  readonly isShown: boolean;
  /** One sentence. */
  readonly sentence: string;
  readonly lines: CodeLines;
  readonly values: readonly {
    readonly name: string;
    readonly value: string;
    readonly meaning: string;
  }[];
  /** A description of what the code blocks or allows. */
  readonly effect: string;
}

/** The exercise as of the playhead: going back in time also takes back goals and failures. */
export interface ExerciseState {
  readonly task: string;
  /** In the order in which they must be reached. */
  readonly goals: readonly { readonly text: string; readonly isReached: boolean }[];
  readonly isDone: boolean;
  /** Why this attempt has failed, or null. "retry" starts another. */
  readonly failure: string | null;
  /** Null until the user requests a hint. */
  readonly hint: string | null;
}

export type ExperimentName = "electionTimeouts" | "slowDisk" | "durability";

/** The texts of an experiment. Its sliders and runs are in `src/lessons/experiments`. */
export interface LessonExperiment {
  readonly name: ExperimentName;
  /** Completes the button "Experiment: …". */
  readonly label: string;
  readonly question: string;
  /** The events that all runs have in common. */
  readonly setup: string;
  /** A qualification, such as how Apache Kafka differs. */
  readonly note: string;
  /** The answer to the question, for the teaching notes. */
  readonly finding: string;
}

/** A user's action in a lesson, or in a run's notes. */
export type LessonIntent =
  | { readonly kind: "choose"; readonly answer: number }
  /** Presses the question's button. */
  | { readonly kind: "act" }
  /** Jumps to the result while the outcome is playing. */
  | { readonly kind: "skip" }
  /** Goes forward, as from a result to the next question, or from a note to the next. */
  | { readonly kind: "continue" }
  | { readonly kind: "exercise" }
  | { readonly kind: "experiment" }
  /** Goes from an outcome to its question, from the experiment to the exercise, and otherwise to the previous result. */
  | { readonly kind: "back" }
  /** Plays an outcome again, or the earlier events that led to a question. */
  | { readonly kind: "replay" }
  /** Restarts the exercise, or returns to the lesson after leaving its script. */
  | { readonly kind: "retry" }
  | { readonly kind: "hint" }
  | { readonly kind: "showCode"; readonly isShown: boolean };

/** An entry in the lesson index. */
export interface LessonTitle {
  /** Appears in URLs and stored progress, so it never changes. */
  readonly name: string;
  readonly title: string;
  /** One sentence. It must not give away an answer. */
  readonly about: string;
  /** The expected duration, including the exercise; 0 for an open-ended challenge. */
  readonly minutes: number;
}

export interface ChapterState {
  readonly title: string;
  /** One sentence. */
  readonly about: string;
  readonly lessons: readonly LessonTitle[];
}

/** The user's progress by lesson name. Lessons that were never opened are absent. */
export type LessonProgress = Readonly<Record<string, "begun" | "done">>;
