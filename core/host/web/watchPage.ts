import type { ServerResponse } from "node:http";
import { clearInterval, setInterval } from "node:timers";
import { PageServer, sendError } from "./pageServer.ts";
import type { BrokerWatch } from "./brokerWatch.ts";
import type { BrokerProxy } from "./brokerProxy.ts";

const INTERVAL_MS = 200;
/** This content type tells the page that it receives broker states rather than a run to replay. */
const TYPE = "application/x-chronik-brokers";

const READ_ONLY =
  "These brokers are read-only. Restart chronik watch with --allow-changes to let the page change them.";

/** Serves the page that shows the watched brokers and, unless `requests` is null, lets the user change them. */
export async function serveWatchPage(
  watch: Pick<BrokerWatch, "latest">,
  requests: Pick<BrokerProxy, "handle" | "scope"> | null,
  folder: string,
  port: number,
): Promise<PageServer> {
  const server = new PageServer();
  const run = (response: ServerResponse): void => {
    server.startStream(response, {
      "content-type": TYPE,
      "chronik-changes": requests?.scope ?? "refused",
    });
    const sendState = (): void => {
      // A slow page skips states, but always gets the latest one.
      if (!response.writableNeedDrain && !response.writableEnded)
        response.write(`${JSON.stringify(watch.latest)}\n`);
    };
    sendState();
    const timer = setInterval(sendState, INTERVAL_MS);
    response.on("close", () => clearInterval(timer));
  };
  await server.listen(folder, port, {
    run,
    act(request, response) {
      if (requests === null) sendError(response, 409, READ_ONLY);
      else void requests.handle(request, response);
    },
  });
  return server;
}
