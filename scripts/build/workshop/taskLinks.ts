import type { Plugin } from "vite";
import { TASKS } from "../../../core/workshop/index.ts";

const MODULE = "virtual:task-links";

/** Provides the titles of the tasks that lessons link to, so that a lesson does not download the tasks' code. */
export function taskLinks(): Plugin {
  const links = TASKS.flatMap(({ id, kind, title, lessons }) =>
    kind === "described" || lessons.length === 0 ? [] : { task: { id, kind, title }, lessons },
  );
  return {
    name: "task-links",
    resolveId: (id) => (id === MODULE ? `\0${MODULE}` : null),
    load: (id) => (id === `\0${MODULE}` ? `export default ${JSON.stringify(links)};` : null),
  };
}
