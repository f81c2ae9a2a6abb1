const failed = new Set<HTMLLinkElement>();

/** Call once, before any screen loads. */
export function watchStyles(): void {
  document.addEventListener(
    "error",
    ({ target }) => {
      if (target instanceof HTMLLinkElement && target.rel === "stylesheet") failed.add(target);
    },
    { capture: true },
  );
}

/** Vite requests a chunk's style sheet only once, so a retried screen would otherwise have no styles. */
export async function reloadFailedStyles(): Promise<void> {
  const links = [...failed];
  failed.clear();
  await Promise.all(links.map(reload));
}

function reload(link: HTMLLinkElement): Promise<Event> {
  return new Promise((resolve, reject) => {
    const copy = link.cloneNode();
    copy.addEventListener("load", resolve);
    copy.addEventListener("error", reject);
    link.replaceWith(copy);
  });
}
