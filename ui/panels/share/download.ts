/** Saves content as a browser download. Nothing is uploaded. */
export function download(name: string, content: string | Blob, type = "text/plain"): void {
  const blob = typeof content === "string" ? new Blob([content], { type }) : content;
  const url = URL.createObjectURL(blob);
  const link = document.createElement("a");
  link.href = url;
  link.download = name;
  link.click();
  // The delay gives the download time to read the blob.
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
