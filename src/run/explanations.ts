import type { Explanation, Question } from "@chronik/core/view";
import type { PageExplanation } from "../../ui/page.ts";
import { diagnoseLoadFailure } from "../../ui/panels/notice/LoadError.tsx";
import type { Player } from "../playback/player.ts";
import type { BranchFrame, Frame, WhyDownload } from "../session/protocol.ts";
import type { PageStore } from "../app/store.ts";

/** How far a run is simulated to reach the time of a question in its address. */
const RUN_AHEAD_MAX_US = 600_000_000;

/** A question about one history. Its answer changes only if one of these fields does. */
interface Asked {
  readonly question: Question;
  /** The branch and the followed Raft group. */
  readonly branch: string;
  /** The number of actions up to the question's time. */
  readonly actionCount: number;
  readonly isReached: boolean;
}

interface SessionState {
  readonly isIdle: () => boolean;
  /** Whether the run continues in a cluster outside the page. */
  readonly isLive: () => boolean;
}

/** Keeps `PageState.explanation` in step with the selected question and the current branch. */
export class Explanations {
  readonly #store: PageStore;
  readonly #player: Player;
  readonly #session: SessionState;
  #branch: BranchFrame | null = null;
  #asked: Asked | null = null;
  /** Whether the run may still have to be simulated up to the question that it was opened with. */
  #mayRunAhead = false;
  readonly #fromFixture: WhyDetail[] = [];
  /** The questions that the worker is answering. */
  readonly #sent: Query[] = [];
  #isDownloading = false;

  constructor(store: PageStore, player: Player, session: SessionState) {
    this.#store = store;
    this.#player = player;
    this.#session = session;
    addEventListener("chronik:why", this.#onWhyEvent);
    // "Try again" sends this event too.
    addEventListener("online", () => {
      if (store.pending().explanation?.failure === undefined) return;
      this.#asked = null;
      store.wake();
    });
  }

  /** Call when another run opens. */
  open(): void {
    this.#branch = null;
    this.#asked = null;
    this.#mayRunAhead = true;
    // The run may have another worker.
    this.#isDownloading = false;
  }

  /** Answers the Playwright fixture's question without selecting it. */
  readonly #onWhyEvent = (event: Event): void => {
    const { ref, atUs, respond } = (event as CustomEvent<WhyDetail>).detail;
    event.preventDefault();
    this.#fromFixture.push({ ref, atUs, respond });
    this.#store.wake();
  };

  frameArrived({ branch, explanation }: Frame): void {
    this.#branch = branch ?? this.#branch;
    if (explanation === undefined) return;
    const at = this.#sent.findIndex(({ question }) => isSame(question, explanation.question));
    if (at >= 0) this.#sent.splice(at, 1)[0]?.resolve(explanation);
  }

  downloadChanged({ state }: WhyDownload): void {
    this.#isDownloading = state === "started";
    this.#store.wake();
    if (state === "failed") void reportFailure(this.#sent.splice(0));
    if (state !== "loaded") return;
    for (const { question } of this.#sent) this.#player.send({ kind: "explain", question });
    // A lesson's button gets its title with the next frame.
    const { question } = this.#store.pending().lesson?.why ?? {};
    if (question !== undefined) this.#player.send({ kind: "explain", question });
  }

  /** Call once per animation frame. */
  update(): void {
    const { selection, explanation, realBrokers, world } = this.#store.pending();
    const question = selection?.kind === "why" ? selection.question : null;
    if (this.#asked !== null && !isSame(this.#asked.question, question)) this.#asked = null;
    if (explanation !== null && this.#asked === null) this.#store.change({ explanation: null });
    if (this.#isDownloading) return;
    if (!this.#session.isIdle() || (this.#branch === null && realBrokers == null)) return;
    // The worker has finished without these answers, so the user has canceled them.
    for (const one of this.#sent.splice(0)) one.resolve(unavailable(one.question, CANCELED));
    if (question !== null) this.#follow(question);
    this.#mayRunAhead = false;
    for (const { ref, atUs = world?.nowUs ?? 0, respond } of this.#fromFixture.splice(0)) {
      this.#send({ ref, atUs }, respond);
    }
  }

  #send(question: Question, resolve: Query["resolve"]): void {
    const isSimulated = this.#store.pending().realBrokers == null;
    if (!isSimulated) return resolve(unavailable(question, NOT_SIMULATED));
    this.#sent.push({ question, resolve });
    this.#player.send({ kind: "explain", question });
  }

  #follow(question: Question): void {
    const { run } = this.#branch ?? {};
    const name = `${this.#branch?.name} ${this.#store.pending().followed}`;
    const aheadUs = question.atUs - this.#store.pending().playback.endUs;
    const mayRunAhead = this.#mayRunAhead && !this.#session.isLive();
    if (mayRunAhead && aheadUs > 0 && aheadUs <= RUN_AHEAD_MAX_US) {
      return this.#player.jump({ kind: "runFor", spanUs: question.atUs - this.#player.nowUs() });
    }
    const actionCount = (run?.actions.findLastIndex(({ atUs }) => atUs <= question.atUs) ?? -1) + 1;
    const asked = { question, branch: name, actionCount, isReached: aheadUs <= 0 };
    const known = this.#asked;
    const isKnown =
      known?.branch === name &&
      known.actionCount === actionCount &&
      known.isReached === asked.isReached;
    if (isKnown) return;
    this.#asked = asked;
    this.#send(question, (explanation) => {
      if (this.#asked === asked) this.#store.change({ explanation });
    });
  }
}

interface WhyDetail {
  readonly ref: string;
  /** Defaults to the displayed time. */
  readonly atUs?: number | undefined;
  readonly respond: (explanation: Explanation) => void;
}

interface Query {
  readonly question: Question;
  readonly resolve: (explanation: PageExplanation) => void;
}

const isSame = (one: Question, other: Question | null): boolean =>
  one.ref === other?.ref && one.atUs === other.atUs;

const CANCELED = "The replay that this answer needs was canceled. Ask again to restart it.";
const NOT_SIMULATED =
  "Real brokers report only their state. Causes are recorded in simulated runs and test clusters.";
const NOT_DOWNLOADED = "The code that traces causes could not be downloaded.";

async function reportFailure(queries: readonly Query[]): Promise<void> {
  if (queries.length === 0) return;
  const failure = await diagnoseLoadFailure();
  for (const { question, resolve } of queries)
    resolve({ ...unavailable(question, NOT_DOWNLOADED), failure });
}

function unavailable(question: Question, text: string): Explanation {
  const diagram = { lanes: [], steps: [], messages: [], spans: [], eventCount: 0 };
  const answer = [{ text, ref: null }];
  return { question, title: "There is no answer.", fact: "unavailable", answer, ...diagram };
}
