import type { IncomingMessage, ServerResponse } from "node:http";
import { json as readJson } from "node:stream/consumers";
import { actionError } from "../../actions/actions.ts";
import type { Action, ActionBody, Run } from "../../sim/index.ts";
import { formatRun } from "../../run/runText.ts";
import { PageServer, sendError } from "./pageServer.ts";

/** A page that falls further behind than this is disconnected and must reattach. */
const BEHIND_MAX_BYTES = 64 * 1_024 * 1_024;

/** The cluster as attached pages see it. */
export interface LiveHost {
  readonly run: Run;
  readonly nowUs: number;
  /** Rejects if the action is invalid. */
  act(body: ActionBody): Promise<void>;
}

/**
 * Serves the page, attached to a running test cluster. The browser receives the run as a stream of run file
 * lines and replays it locally, so it can rewind while the cluster keeps running.
 */
export class LivePage {
  readonly #host: LiveHost;
  readonly #server = new PageServer();

  private constructor(host: LiveHost) {
    this.#host = host;
  }

  static async open(host: LiveHost, folder: string, port: number): Promise<LivePage> {
    const page = new LivePage(host);
    await page.#server.listen(folder, port, {
      run: (response) => page.#watch(response),
      act: (request, response) => void page.#act(request, response),
    });
    return page;
  }

  /** Anyone with this URL can control the cluster. */
  get address(): string {
    return this.#server.address;
  }

  acted(action: Action): void {
    this.#stream(action);
  }

  /** Tells the pages that all actions up to this time have been sent. */
  moved(nowUs: number): void {
    this.#stream({ nowUs });
  }

  close(): void {
    this.moved(this.#host.nowUs);
    this.#server.close();
  }

  #stream(line: Action | { readonly nowUs: number }): void {
    if (this.#server.streams.size === 0) return;
    const text = `${JSON.stringify(line)}\n`;
    for (const watcher of this.#server.streams) {
      if (watcher.writableLength > BEHIND_MAX_BYTES) watcher.destroy();
      else watcher.write(text);
    }
  }

  #watch(response: ServerResponse): void {
    const { nowUs } = this.#host;
    let history: string;
    try {
      history = formatRun(this.#host.run, { viewAtUs: nowUs });
    } catch (error) {
      // The recording exceeded its limit, so the run cannot be replayed from the start.
      return sendError(response, 409, error instanceof Error ? error.message : String(error));
    }
    this.#server.startStream(response, { "content-type": "application/jsonl" });
    response.write(history);
    response.write(`${JSON.stringify({ nowUs })}\n`);
  }

  async #act(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await readJson(request).catch(() => null);
    const error = actionError(Object.assign({ atUs: 0 }, body), "the action");
    if (error !== null) return sendError(response, 400, `${error}.`);
    try {
      await this.#host.act(body as ActionBody);
      response.writeHead(204).end();
    } catch (error) {
      sendError(response, 409, error instanceof Error ? error.message : String(error));
    }
  }
}
