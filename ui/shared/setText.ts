/**
 * Updates frequently changing text in place. Replacing the text node would force a layout of its
 * surroundings.
 */
export function setText(element: Element | null, text: string): void {
  if (element === null) return;
  const node = element.firstChild;
  if (node === null) element.textContent = text;
  else if (node.nodeValue !== text) node.nodeValue = text;
}
