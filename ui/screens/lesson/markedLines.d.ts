/** See scripts/build/markedLines.ts. */
declare module "lines:*" {
  // oxlint-disable-next-line typescript/consistent-type-imports -- an ambient module has no relative imports.
  const lines: import("./codeLines.ts").CodeLines;
  export default lines;
}
