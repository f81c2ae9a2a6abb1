/**
 * A browser's translator replaces text nodes with its own. React would keep updating the old nodes, and throw when
 * it removes one. An element therefore gets React's children back whenever React changes them, and the translator
 * then sees new text. Nothing is changed on a page that is not translated.
 */

/** The elements whose text is replaced now. */
const translated = new WeakSet<Node>();
const REACT_CALLS = ["appendChild", "insertBefore", "removeChild"] as const;

/** An element's only text has no such key, and needs no help, because React rewrites the whole content. */
const isReacts = (node: Node): boolean =>
  Object.keys(node).some((key) => key.startsWith("__react"));

export function followTranslator(root: Element): void {
  new MutationObserver((records) => {
    for (const { target, addedNodes } of records) {
      if (translated.has(target) || [...addedNodes].every(isReacts)) continue;
      const children = childrenBefore(target, records).filter(isReacts);
      if (children.every(({ parentNode }) => parentNode === target)) continue;
      for (const child of children) {
        // A translator may have joined adjacent texts in the first one.
        const change = records.find((record) => record.target === child);
        if (change !== undefined && child.parentNode !== target) child.nodeValue = change.oldValue;
      }
      restoreOnChange(target, children);
    }
  }).observe(root, { subtree: true, childList: true, characterDataOldValue: true });
}

function childrenBefore(parent: Node, records: readonly MutationRecord[]): Node[] {
  const children: Node[] = [...parent.childNodes];
  for (const { target, previousSibling, addedNodes, removedNodes } of records.toReversed()) {
    if (target !== parent) continue;
    const at = previousSibling === null ? 0 : children.indexOf(previousSibling) + 1;
    children.splice(at, addedNodes.length, ...removedNodes);
  }
  return children;
}

function restoreOnChange(parent: Node, children: readonly Node[]): void {
  const changed = (): void => {
    translated.delete(parent);
    updates.disconnect();
    for (const name of REACT_CALLS) Reflect.deleteProperty(parent, name);
    restore(parent, children);
  };
  translated.add(parent);
  const updates = new MutationObserver(changed);
  for (const child of children) updates.observe(child, { characterData: true });
  for (const name of REACT_CALLS) {
    parent[name] = <Child extends Node>(child: Child, before: Node | null = null): Child => {
      if (isReacts(child)) changed();
      return Reflect.apply(Node.prototype[name], parent, [child, before]) as Child;
    };
  }
}

function restore(parent: Node, children: readonly Node[]): void {
  // React itself had replaced these children with one text, which it has now cleared.
  if (!parent.hasChildNodes()) return;
  for (const child of Array.from(parent.childNodes)) if (!children.includes(child)) child.remove();
  for (const [at, child] of children.entries()) {
    // Moving an element that is in its place would take its focus.
    if (parent.childNodes[at] !== child) parent.insertBefore(child, parent.childNodes[at] ?? null);
  }
}
