export type { RichText, Tone } from "../../base/richText.ts";
