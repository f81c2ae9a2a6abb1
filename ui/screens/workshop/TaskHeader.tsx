import type { Source } from "@chronik/core/workshop";
import { useEffect, useRef, useState } from "react";
import { useStore } from "zustand";
import { Popover } from "../../controls/bar/Popover.tsx";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { Prose } from "./Prose.tsx";
import { TaskList } from "./TaskList.tsx";
import type { ListedTask } from "./workshop.ts";
import { useWorkshop } from "./workshopContext.ts";
import { takeFocus } from "../../shared/frame.ts";

/** With more tasks than this in a group, the dashes would not fit on a phone. */
const DASHES_MAX = 10;

/** The menu of tasks, and the open task's title and description. */
export function TaskHeader({ task, isStacked }: { task: ListedTask; isStacked: boolean }) {
  const { tasks, store } = useWorkshop();
  const passed = useStore(store, (state) => state.passed);
  const [isFolded, setFolded] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  // The link that opened this task is gone, and the focus with it.
  useEffect(() => {
    takeFocus(heading.current);
    scrollTo(0, 0);
  }, []);
  const group = tasks.filter((other) => other.group === task.group);
  return (
    <div className="task-header">
      <div className="task-place">
        <Popover
          label={`${task.group}: choose an exercise or a bug`}
          side="start"
          className=""
          button={
            <>
              <span className="cut-short">{task.group}</span> <Icon name="down" />
            </>
          }
        >
          {(close) => <TaskList open={task} label="All tasks" onChoose={close} />}
        </Popover>
        <span className="task-dashes">
          {(group.length > DASHES_MAX ? [] : group).map(({ id }) => (
            <i key={id} className={id === task.id ? "here" : passed.has(id) ? "done" : ""} />
          ))}
        </span>
        <span className="quiet">
          {group.indexOf(task) + 1} of {group.length}
        </span>
      </div>
      <div className="task-title">
        <h1 ref={heading} tabIndex={-1}>
          {task.title}
        </h1>
        {isStacked ? (
          <button
            type="button"
            className="workshop-link"
            aria-expanded={!isFolded}
            onClick={() => setFolded(!isFolded)}
          >
            Task
          </button>
        ) : null}
      </div>
      <div className="task-about" hidden={isStacked && isFolded}>
        <p className="workshop-lead">
          <Prose text={task.about} />
        </p>
        <p className="task-sources">
          {task.sources
            .filter(({ about }) => about === undefined || task.kind === "exercise")
            .map((source) => (
              <SourceLink key={source.title} source={source} />
            ))}
        </p>
      </div>
    </div>
  );
}

export function SourceLink({ source: { title, url } }: { source: Source }) {
  return (
    <a className="workshop-link" href={url} target="_blank" rel="noopener noreferrer">
      {title}
    </a>
  );
}
