/** The counterpart of jsx-runtime.ts for the development server and the full test tier. */
import * as react from "react/jsx-dev-runtime";
import { translatable } from "./translatable.ts";
import type { Props } from "./translatable.ts";

export { Fragment } from "react/jsx-dev-runtime";

export const jsxDEV: typeof react.jsxDEV = (type, props, key, isStatic, ...place) =>
  react.jsxDEV(type, translatable(type, props as Props, isStatic), key, isStatic, ...place);
