/** The build compiles JSX to calls of these functions (`jsxImportSource` in vite.config.ts). */
import * as react from "react/jsx-runtime";
import { translatable } from "./translatable.ts";
import type { Props } from "./translatable.ts";

export { Fragment } from "react/jsx-runtime";

export const jsx: typeof react.jsx = (type, props, key) =>
  react.jsx(type, translatable(type, props as Props, false), key);

export const jsxs: typeof react.jsxs = (type, props, key) =>
  react.jsxs(type, translatable(type, props as Props, true), key);
