/** The entry point of a Workshop engine that has every profile. */
export { applyEdit, judge } from "../../core/workshop/engine/index.ts";
export { explorerOf, findProfile } from "../explore/profiles/profiles.ts";
