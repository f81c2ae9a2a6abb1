/** Reads the conventional fields of a peer message, however the program spells them. */
import type { MessageBody } from "../machines/network/network.ts";

const RESPONSE_SUFFIX = /(_res|_ok|reply|resp|response)$/i;

/** The same text for "prev_log_index", "prevLogIndex" and "PrevLogIndex". */
export const plainName = (name: string): string => name.replaceAll("_", "").toLowerCase();

export function fieldOf(body: MessageBody, name: string): unknown {
  if (name in body) return body[name];
  const wanted = plainName(name);
  for (const key in body)
    if (key.length === wanted.length && key.toLowerCase() === wanted) return body[key];
  return undefined;
}

export const isResponse = ({ type }: MessageBody): boolean => RESPONSE_SUFFIX.test(type);

/** The type of a request, or of the request to which a message responds. */
export const requestType = ({ type }: MessageBody): string => type.replace(RESPONSE_SUFFIX, "");

/** True or false if a response grants or rejects its request. */
export const outcomeOf = (body: MessageBody): unknown =>
  fieldOf(body, "vote_granted") ?? fieldOf(body, "success");
