export function isNoSpace(error: unknown): boolean {
  const { code } = Object(error) as Partial<NodeJS.ErrnoException>;
  return code === "ENOSPC" || code === "EDQUOT";
}

/** A broker must be able to start on a full disk in order to free space. */
export function unlessFull(error: unknown): void {
  if (!isNoSpace(error)) throw error;
}
