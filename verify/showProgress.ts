/** Shows a one-line progress message if stderr is a terminal. Pass "" to clear it. */
export function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
}
