/** The build calls this instead of `jsx` for an element whose key follows a spread. */
export { createElement } from "react";
