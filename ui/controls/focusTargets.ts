/** Ids of the elements that commands can focus. */
export const EVENT_SEARCH = "event-search";
export const PRODUCE_KEY = "produce-key";
export const DIALS_FIRST = "dials-first";
export const TOPICS = "topics";
export const TOOLS_BUTTON = "tools-button";
