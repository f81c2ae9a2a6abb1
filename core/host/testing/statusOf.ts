import { get } from "node:http";
import type { IncomingMessage } from "node:http";

/** The status of a GET request with this Host header, which `fetch` cannot set. */
export async function statusOf(url: URL | string, host?: string): Promise<number | undefined> {
  const options = { agent: false, headers: host === undefined ? {} : { host } };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, options, resolve).on("error", reject);
  });
  return response.resume().statusCode;
}
