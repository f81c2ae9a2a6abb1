import type { ElementType } from "react";

export interface Props {
  readonly children?: unknown;
  readonly className?: string;
  readonly translate?: "yes" | "no";
}

const CODE_ELEMENT = /^(?:code|kbd|pre)$/;
const CODE_CLASS = /(?:^| )(?:code|mark-code|record-chip)(?: |$)/;
/** Such as n1, orders-0, commitIndex, MsgApp, ISR, NOT_LEADER, min.insync.replicas, acks=all and prevLogTerm 2. */
const NAME =
  /^(?:n\d+|\S+-\d+|\w*[a-z][A-Z]\w*|[A-Z_]{3,}|[a-z]+(?:\.[a-z]+)+|[\w.[\]]+ ?= ?\S+)(?: \d+)?$/;

const isText = (child: unknown): child is string | number =>
  typeof child === "string" || typeof child === "number";

/** Prepares an element for a browser's translator: a sentence is one text node, and names and code are kept. */
export function translatable(type: ElementType, props: Props, hasSiblings: boolean): Props {
  const children = hasSiblings ? joinTexts(props.children as unknown[]) : props.children;
  const isKept =
    typeof type === "string" &&
    (CODE_ELEMENT.test(type) ||
      CODE_CLASS.test(props.className ?? "") ||
      (typeof children === "string" && NAME.test(children)));
  if (isKept) return { translate: "no", ...props, children };
  return hasSiblings ? { ...props, children } : props;
}

/** Elements keep their positions, by which React identifies them. */
function joinTexts(children: readonly unknown[]): unknown[] {
  const joined = [...children];
  let start = -1;
  for (const [at, child] of children.entries()) {
    if (!isText(child)) start = child ? -1 : start;
    else if (start < 0) start = at;
    else {
      joined[start] = `${joined[start] as string}${child}`;
      joined[at] = null;
    }
  }
  return joined;
}
