import { isFramed } from "../../shared/frame.ts";

/** Saves content as a browser download, and returns the confirmation. Nothing is uploaded. */
export function download(name: string, content: string | Blob, type = "text/plain"): string {
  const blob = typeof content === "string" ? new Blob([content], { type }) : content;
  const url = URL.createObjectURL(blob);
  const link = document.createElement("a");
  link.href = url;
  link.download = name;
  link.click();
  // The delay gives the download time to read the blob.
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
  // A sandbox blocks a download without any sign.
  return isFramed() ? `If ${name} is not saved, open this page in its own tab.` : `${name} saved.`;
}
