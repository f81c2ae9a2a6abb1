import { printable } from "./printable.ts";

/** The start of every printed command, because a local installation is not on the PATH. */
export const CHRONIK: string = "npx --no-install chronik";

/** Python's installer for Windows provides no python3. */
export const PYTHON: string = process.platform === "win32" ? "python" : "python3";

/** zsh expands a leading "=", and PowerShell a leading "@"; it also splits "a,b" and "-Da.b". */
const PLAIN = /^(?![=@]|-[^-].*[.:])[\w./=:@+-]+$/;
const SPECIAL_IN_DOUBLE_QUOTES = /[$`!"“”„]|\\(\\|\n|$)/;

/** Quotes arguments for a command that the user can paste into bash, zsh or PowerShell. */
export function shellWords(words: readonly string[], platform: string = process.platform): string {
  const quoted = words.map((word) => {
    if (PLAIN.test(word)) return word;
    // Unlike single quotes, these also work in cmd.
    if (!SPECIAL_IN_DOUBLE_QUOTES.test(word)) return `"${word}"`;
    // The shells share no escape for an apostrophe, so the platform's usual shell decides.
    return `'${platform === "win32" ? word.replace(/['‘’]/g, "$&$&") : word.replaceAll("'", "'\\''")}'`;
  });
  return printable(quoted.join(" "));
}
