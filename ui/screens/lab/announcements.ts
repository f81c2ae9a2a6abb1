import type { SentenceView } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import type { PageState } from "../../page.ts";
import { uneventfulText } from "./uneventfulText.ts";

/** A line of the timeline waits this long, because it may still grow or become the headline. */
const SETTLED_US = 500_000;

/** Chooses a screen reader's text, so that it reads each headline and each result of the last action once. */
export class Announcements {
  /** The ids of the events, the keys of the results and the headlines that were read since the last action. */
  readonly #heard = new Set<number | string>();
  #actionId: number | undefined;
  #nowUs = 0;
  #sentence: SentenceView | null = null;
  #text = "";

  /** Returns the same text until there is news. */
  next(state: PageState): string {
    const { sentence, message, playback, world } = state;
    const isManual = world?.raft.followed?.isManual;
    // A step in Manual mode has no toast, so its headline is read once it ends, even if it is unchanged.
    if (sentence === null || world === null || (playback.isActing && isManual))
      return (this.#text = "");
    const ofMessage = message === "missing" ? undefined : message?.headline;
    if (ofMessage !== undefined) return (this.#text = plainText(ofMessage));
    if (isManual) return (this.#text = `${plainText(sentence.what)} ${plainText(sentence.why)}`);

    const actionId = world.timeline?.lines[0]?.id;
    if (actionId !== this.#actionId || world.nowUs < this.#nowUs) this.#heard.clear();
    [this.#actionId, this.#nowUs] = [actionId, world.nowUs];
    const news = [...this.#headline(sentence, state), ...this.#otherResults(state)];
    const uneventful = uneventfulText(state);
    if (uneventful !== null && !this.#heard.has(uneventful)) {
      this.#heard.add(uneventful);
      news.push(uneventful);
    }
    if (news.length > 0) this.#text = news.join(" ");
    return this.#text;
  }

  #headline(sentence: SentenceView, { toast, world }: PageState): readonly string[] {
    if (sentence === this.#sentence) return [];
    this.#sentence = sentence;
    const [what, why] = [plainText(sentence.what), plainText(sentence.why)];
    // A result that has only grown is read again once it has settled.
    const key = world?.timeline?.lines.find(({ id }) => id === sentence.eventId)?.key;
    if (this.#heard.has(sentence.eventId || what) || (key !== undefined && this.#heard.has(key)))
      return [];
    this.#heard
      .add(sentence.eventId)
      .add(what)
      .add(key ?? what);
    return what === toast?.text ? [] : [what, why];
  }

  #otherResults({ world, sentence, playback }: PageState): readonly string[] {
    // The headline lags behind a quick series of events, and may still get to these.
    if (sentence !== world?.sentence) return [];
    const settledUs = world.nowUs - (playback.mode === "paused" ? 0 : SETTLED_US);
    const lines = (world.timeline?.lines.slice(1) ?? []).filter(
      ({ id, atUs }) => atUs <= settledUs && !this.#heard.has(id),
    );
    return lines.map(({ id, what }) => {
      this.#heard.add(id).add(plainText(what));
      return plainText(what);
    });
  }
}
