/** Media queries that both React and the first picture read. */
export const WIDER_THAN_PHONE = "(min-width: 760px)";
/** In such a window, a lesson's text is beside its scene. */
export const WIDE = "(min-width: 1000px)";
/** In such a window, text below the scene has two columns. */
export const TWO_COLUMNS = "(min-width: 640px)";
