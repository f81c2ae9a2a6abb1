/**
 * Why no run takes certain branches. A key is a file, or a file and a function (`FILE#NAME`). These branches still
 * count against the coverage.
 */
export const UNREACHABLE: Readonly<Record<string, string>> = {};
