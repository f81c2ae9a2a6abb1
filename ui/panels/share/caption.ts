/** In UTF-16 code units, like an input's `maxLength`. */
export const CAPTION_LENGTH_MAX = 200;

/** Normalizes a caption to one line and truncates it to the maximum length. */
export function normalizeCaption(text: string): string {
  const line = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}]+/gu;
  return text.trim().slice(0, CAPTION_LENGTH_MAX).replace(line, " ").trim();
}

/**
 * Replaces the caption in a query string. The caption comes first, so that an & terminates it even if another
 * application percent-encodes the #.
 */
export function withCaption(search: string, text: string): string {
  const caption = normalizeCaption(text);
  const others = search.slice(1).split("&");
  const parts = others.filter((part) => !part.startsWith("caption="));
  if (caption !== "") parts.unshift(new URLSearchParams({ caption }).toString());
  return `?${parts.join("&")}`;
}
